package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FaultGraphTest {
    private final FaultGraph graph = new FaultGraph(1, 1, 1, 1, 1);

    @Test
    void blamesOnlyANodeWhosePathsAreAllFaulty() {
        graph.addNode(0);
        assertEquals("{1, 2, 3, 4}", graph.healthyMajority().toString());
        assertEquals("{1, 2, 3, 4}", graph.blameless().toString());
    }

    @Test
    void blamesBothEndsOfOneFaultyPath() {
        graph.addPath(0, 4);
        assertEquals(4, graph.healthyMajority().cardinality());
        assertEquals("{1, 2, 3}", graph.blameless().toString());
    }

    @Test
    void blamesAllButTheBridgeBetweenTwoHalves() {
        for (int left = 0; left < 2; left++) {
            graph.addPath(left, 3);
            graph.addPath(left, 4);
        }
        assertEquals(3, graph.healthyMajority().cardinality());
        assertEquals("{2}", graph.blameless().toString());
    }

    @Test
    void countsVotesInsteadOfNodes() {
        FaultGraph weighted = new FaultGraph(3, 1, 1, 0);
        weighted.addNode(1);
        weighted.addNode(2);
        assertEquals("{0, 3}", weighted.blameless().toString());

        weighted.clear();
        weighted.addNode(0);
        assertEquals("{}", weighted.healthyMajority().toString());
    }

    @Test
    void protectsNoNodeWithoutAHealthyMajority() {
        for (int node = 0; node < 3; node++) {
            graph.addNode(node);
        }
        assertEquals("{}", graph.healthyMajority().toString());
        assertEquals("{}", graph.blameless().toString());
    }
}
