package carousel.itest.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that the names of release 0.2.0 have the same effect as the current ones. */
@SuppressWarnings("deprecation")
class DeprecatedNamesTest {
    @Test
    void patienceAndOutsideConfigurePlan() {
        ClusterPlan plan = TestCluster.of(3).patience(Duration.ofSeconds(7)).outside(2);
        assertEquals(Duration.ofSeconds(7), plan.timeout());
        assertEquals(Set.of(2), plan.external());
    }

    @Test
    void mendLinkRestoresLink() {
        try (TestCluster cluster =
                TestCluster.of(2).bundles(List.of()).timeout(Duration.ZERO).prepare()) {
            cluster.cutLink(1, 0);
            cluster.cutLink(2, 1);
            cluster.mendLink(1, 0);
            String state = String.valueOf(assertThrows(AssertionError.class, () -> cluster.awaitMembership(1))
                    .getMessage());
            assertTrue(state.endsWith("; link 1 of node 2 is cut."), state);
        }
    }

    @Test
    void newsIsTheQueueOfProblems() {
        PacketRecorder recorder = new PacketRecorder();
        assertSame(recorder.problems, recorder.news);
    }
}
