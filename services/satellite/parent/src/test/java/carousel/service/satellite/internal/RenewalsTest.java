package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.satellite.link.LinkSecurity.Standing;
import carousel.service.satellite.internal.ParentCluster.Fault;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Parent 1 gets new credentials. */
class RenewalsTest {
    private static final int COUNT = 200;

    private final ParentCluster cluster = new ParentCluster(2, COUNT);

    @BeforeEach
    void start() {
        cluster.set("satellites.rebalance", "no");
        cluster.start(1, 2);
        cluster.runSeconds(10);
    }

    private int outdated() {
        return cluster.parent(1).connections().outdatedCount();
    }

    @Test
    void replacesActiveAndSpareConnectionsGradually() {
        cluster.parent(1).changeCredentials(Standing.OUTDATED);
        assertEquals(COUNT, outdated());
        for (int second = 0; second < 20; second++) {
            int before = cluster.switches;
            cluster.runSeconds(1);
            assertTrue(cluster.switches - before <= Renewals.MAX_STARTS_PER_POLL);
        }
        assertEquals(0, outdated());
        assertEquals(0, cluster.disconnects);
        assertEquals(COUNT / 2, cluster.switches);
        assertTrue(cluster.mayStop(1) && cluster.mayStop(2));
    }

    @Test
    void keepsTheSatellitesThatRejectTheNewCertificate() {
        cluster.faults = (parent, satellite) -> parent == 1 ? Fault.WRONG_CERTIFICATE : Fault.NONE;
        cluster.parent(1).changeCredentials(Standing.OUTDATED);
        cluster.runSeconds(30);
        assertEquals(0, cluster.disconnects);
        assertEquals(COUNT / 2, outdated());

        cluster.faults = (parent, satellite) -> Fault.NONE;
        cluster.runSeconds(20);
        assertEquals(0, outdated());
    }

    @Test
    void withdrawalClosesActiveAndSpareConnectionsImmediately() {
        cluster.faults = (parent, satellite) -> parent == 1 ? Fault.WRONG_SECRET : Fault.NONE;
        cluster.parent(1).changeCredentials(Standing.WITHDRAWN);
        assertEquals(COUNT / 2, cluster.disconnects);
        assertEquals(0, cluster.parent(1).connections().standbyCount().ready());
    }
}
