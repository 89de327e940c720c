package carousel.itests.satellite;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cpg.Cpg;
import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Soak;
import org.junit.jupiter.api.Test;

/** A thousand satellites in one group: messages, the death of a parent, and its return. */
@Alone
@Soak.Satellites
class SatelliteThousandIT {
    private static final int COUNT = 1000;
    private static final int FIRST = 1001;

    @Test
    void thousandSatellitesAreOneGroup() throws Exception {
        try (SatelliteCrowd crowd = new SatelliteCrowd(COUNT)) {
            crowd.spread(1, 2, 3);
            crowd.joinAll();
            for (int i = 0; i < 50; i++) {
                crowd.send(FIRST + 20 * i, "from outside");
            }
            crowd.awaitMessages(50);
            assertEquals(50, crowd.common(50).size());

            crowd.cluster.kill(3);
            crowd.forget(3);
            crowd.spread(1, 2);
            crowd.awaitMembers(COUNT + 2);
            crowd.send(FIRST, "without node 3");
            crowd.awaitLast(FIRST + " without node 3");

            crowd.cluster.start(3);
            crowd.cluster.awaitRing();
            crowd.join(3, crowd.cluster.node(3).service(Cpg.class));
            crowd.startRebalancing();
            crowd.awaitSpread(1, 2, 3);
            crowd.awaitMembers(COUNT + 3);
            crowd.send(3, "back");
            crowd.awaitLast("3 back");
        }
    }
}
