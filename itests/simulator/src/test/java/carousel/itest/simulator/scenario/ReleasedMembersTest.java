package carousel.itest.simulator.scenario;

import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.TotemFactory;
import carousel.itest.simulator.OlderRelease;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import carousel.totem.internal.TotemComponent;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs the Totem bundle of the previous release in one ring with current members. */
class ReleasedMembersTest {
    private static final int NODES = 3;
    private static final int MESSAGES = 12;

    /** A ring that does not park the token needs at least 30 per message. */
    private static final int MAX_ROTATIONS = 3;

    /** Far below the hold of 180 ms, for which a member would wait if it did not request the token. */
    private static final int DELIVERY_MILLIS = 10;

    private final Map<Integer, TotemFactory> versions = new HashMap<>();
    private final Scenario scenario = new Scenario(
            (settings, loop, network, store, listener) -> versions.getOrDefault(settings.nodeId(), new TotemComponent())
                    .open(settings, loop, network, store, listener));
    private final Simulation simulation = scenario.simulation;

    @Test
    void parksTheTokenThroughAnUpgradeAndARollback() {
        scenario.cluster(NODES);
        for (int id = 1; id <= NODES; id++) {
            replace(id, OlderRelease.totem());
            rotationsPerMessage(); // The ring carries traffic between restarts, as in the steps below.
        }
        for (int id = 1; id <= NODES; id++) {
            replace(id, new TotemComponent());
            assertTrue(rotationsPerMessage() < MAX_ROTATIONS, "not parked after the upgrade of node " + id);
        }
        for (int id = 1; id <= NODES; id++) {
            replace(id, OlderRelease.totem());
            assertTrue(rotationsPerMessage() < MAX_ROTATIONS, "not parked after the rollback of node " + id);
        }
        scenario.finish();
    }

    private void replace(int id, TotemFactory version) {
        SimulatedNode node = simulation.node(id);
        node.leave();
        simulation.runUntil("the stop", Scenario.TOKEN_MILLIS, () -> !node.isRunning());
        versions.put(id, version);
        node.setTokenParking(true);
        node.start();
        simulation.runUntilOneRing(5 * Scenario.CRASH_BOUND_MILLIS);
    }

    /** Lets each node send in turn, and fails unless every message is delivered promptly. */
    private double rotationsPerMessage() {
        long tokens = simulation.wire.tokensSent();
        for (int i = 0; i < MESSAGES; i++) {
            SimulatedNode sender = simulation.node(1 + i % NODES);
            sender.send(64);
            simulation.runUntil("the delivery", DELIVERY_MILLIS, () -> sender.undelivered() == 0);
            simulation.runMillis(100);
        }
        return (simulation.wire.tokensSent() - tokens) / (double) (NODES * MESSAGES);
    }
}
