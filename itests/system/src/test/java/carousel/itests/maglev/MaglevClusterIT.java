package carousel.itests.maglev;

import carousel.itests.fixture.Soak;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/** Balancers that forward in user space. */
@Soak.Balancer
class MaglevClusterIT extends BalancerCluster {
    @BeforeAll
    static void start() throws Exception {
        start("", number -> List.of());
    }
}
