package carousel.itest.simulator.plan;

import carousel.itest.simulator.DelayShape;
import carousel.itest.simulator.LinkLayer;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import java.util.List;
import java.util.Random;

/** Enables token parking on the nodes as the plan specifies, and checks that a parked token comes promptly (E-26). */
final class ParkingDriver {
    /** Gives this class its own random numbers, so that it does not change the faults of a seed. */
    private static final long SEED_MASK = 0x7061726bL;

    private static final int MAX_CHANGE_GAP_MILLIS = 1500;

    /** Short enough that a wait for the hold timer stands out in every ring. */
    private static final Action.Delay FAST_NETWORK = new Action.Delay(DelayShape.UNIFORM, 100_000, 300_000);

    /** Lets the datagrams with the plan's own delay arrive. */
    private static final int DRAIN_MILLIS = 1000;

    private static final int MESSAGES = 16;
    private static final int MARGIN_MILLIS = 3;
    /** A token that takes this long is not merely late. */
    private static final int TOKEN_TIMEOUT_MILLIS = 10_000;

    private final Simulation simulation;
    private final Parking parking;
    private final Random random;
    private final List<SimulatedNode> capableNodes;

    ParkingDriver(Simulation simulation, Plan plan, long seed) {
        this.simulation = simulation;
        parking = plan.parking();
        random = new Random(seed ^ SEED_MASK);
        LinkLayer layer = plan.linkLayer();
        capableNodes = simulation.nodes().stream()
                .filter(node -> layer == null || !layer.daemons().contains(node.id()))
                .toList();
    }

    void start() {
        capableNodes.forEach(node -> node.setTokenParking(parking != Parking.NO));
        if (parking == Parking.MIXED && !capableNodes.isEmpty()) {
            scheduleChange();
        }
    }

    /** Turns parking off on one node, or on again on all, so that the ring often enters and leaves the agreement. */
    private void scheduleChange() {
        simulation.afterMillis(1L + random.nextInt(random.nextBoolean() ? MAX_CHANGE_GAP_MILLIS : 10), () -> {
            if (random.nextBoolean()) {
                randomNode().setTokenParking(false);
            } else {
                capableNodes.forEach(node -> node.setTokenParking(true));
            }
            scheduleChange();
        });
    }

    /**
     * Lets random nodes send at random moments of the token's way to its holder. Each must get the token within a
     * request and one rotation. The ring must be stable and have no backlog.
     */
    void checkPromptToken() {
        int size = simulation.nodes().size();
        if (parking != Parking.YES || capableNodes.size() < size) {
            return;
        }
        FAST_NETWORK.apply(simulation);
        simulation.runMillis(DRAIN_MILLIS);
        long rotationMillis = 1 + (size + 1) * FAST_NETWORK.maxNanos() / 1_000_000;
        // A node that was still leaving when the faults were repaired has not been restarted.
        List<SimulatedNode> senders =
                capableNodes.stream().filter(SimulatedNode::isRunning).toList();
        for (int i = 0; i < MESSAGES; i++) {
            SimulatedNode sender = senders.get(random.nextInt(senders.size()));
            sender.send(SimulatedNode.MIN_MESSAGE_BYTES);
            awaitToken(sender, rotationMillis + MARGIN_MILLIS);
            simulation.runMillis(random.nextLong(3 * rotationMillis));
        }
    }

    private void awaitToken(SimulatedNode sender, long limitMillis) {
        String node = "E-26: node " + Integer.toUnsignedString(sender.id());
        long deadlineNanos = simulation.nowNanos() + limitMillis * 1_000_000;
        simulation.runUntil(
                node + " gets the token for its message", TOKEN_TIMEOUT_MILLIS, () -> sender.undelivered() == 0);
        long lateNanos = simulation.nowNanos() - deadlineNanos;
        if (lateNanos > 0) {
            simulation.misses.add(
                    node + " waited more than " + limitMillis + " ms for the token", 1 + lateNanos / 1_000_000);
        }
    }

    private SimulatedNode randomNode() {
        return capableNodes.get(random.nextInt(capableNodes.size()));
    }
}
