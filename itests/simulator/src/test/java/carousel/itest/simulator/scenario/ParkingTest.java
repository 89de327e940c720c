package carousel.itest.simulator.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.FailoverSettings;
import carousel.itest.simulator.SimulatedNode;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.MessageType;
import carousel.totem.internal.wire.ParkingTrailer;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests token parking (totem-protocol 24) with three nodes. The token is held for 180 ms, and a hop takes 0.1 ms. */
class ParkingTest extends Scenario {
    private static final int NODES = 3;
    private static final int MESSAGES = 100;
    private static final long HOP_NANOS = 100_000;

    private void parkingCluster() {
        simulation.network.minDelayNanos = HOP_NANOS;
        simulation.network.maxDelayNanos = HOP_NANOS;
        cluster(NODES);
        for (SimulatedNode node : simulation.nodes()) {
            node.setTokenParking(true);
            node.totem().setFailover(FailoverSettings.defaults(TOKEN_MILLIS, List.of(1, 2, 3)));
        }
        simulation.runMillis(1500);
    }

    /** Sends one message and returns the time until all nodes have delivered it. */
    private long deliveryNanos(int sender) {
        long expected = deliveries(node(sender).log()) + 1;
        long sentNanos = simulation.nowNanos();
        node(sender).send(64);
        simulation.runUntil(
                "the delivery",
                TOKEN_MILLIS,
                () -> simulation.nodes().stream().allMatch(node -> deliveries(node.log()) >= expected));
        return simulation.nowNanos() - sentNanos;
    }

    /** Sends messages with pauses between them, and returns the token rotations per message. */
    private double rotationsPerMessage(int pauseMillis, IntUnaryOperator senderOfMessage) {
        long tokens = simulation.wire.tokensSent();
        for (int i = 0; i < MESSAGES; i++) {
            deliveryNanos(senderOfMessage.applyAsInt(i));
            simulation.runMillis(pauseMillis);
        }
        return (simulation.wire.tokensSent() - tokens) / (double) (NODES * MESSAGES);
    }

    private void parkAt(int holder) {
        for (int i = 0; i < 3; i++) {
            deliveryNanos(holder);
            simulation.runMillis(50);
        }
    }

    /** Loses the next datagram of a type on its way to one node. */
    private boolean[] loseNext(MessageType type, int to) {
        boolean[] isLost = {false};
        simulation.network.addFilter((from, target, datagram) -> {
            boolean loses = !isLost[0] && target == to && type(datagram) == type;
            isLost[0] |= loses;
            return loses;
        });
        return isLost;
    }

    private static void assertAtMost(double limit, double actual, String what) {
        assertTrue(actual <= limit, what + ": " + actual + ", expected at most " + limit);
    }

    @ParameterizedTest
    @CsvSource({"100, 1.05", "10, 0.15", "1, 0.15"})
    void oneSenderNeedsAtMostOneRotationPerMessage(int pauseMillis, double rotations) {
        parkingCluster();
        assertAtMost(rotations, rotationsPerMessage(pauseMillis, message -> 2), "rotations");
        assertEquals(HOP_NANOS, deliveryNanos(2));
        finish();
    }

    @Test
    void tokenWaitsAtTheNextOfSendersThatTakeTurns() {
        parkingCluster();
        assertAtMost(1.7, rotationsPerMessage(5, message -> 1 + message % NODES), "rotations");
        assertEquals(HOP_NANOS, deliveryNanos(1 + MESSAGES % NODES));
        finish();
    }

    @Test
    void tokenKeepsRotatingOnlyWhileSeveralSendersAreBusy() {
        parkingCluster();
        Random random = new Random(1);
        rotationsPerMessage(1, message -> 1 + random.nextInt(NODES));
        long requests = simulation.wire.sent(MessageType.HOLD_CANCEL);
        rotationsPerMessage(1, message -> 1 + random.nextInt(NODES));
        assertAtMost(MESSAGES / 5.0, (double) (simulation.wire.sent(MessageType.HOLD_CANCEL) - requests), "requests");

        rotationsPerMessage(1, message -> 1 + message % NODES);
        requests = simulation.wire.sent(MessageType.HOLD_CANCEL);
        for (int burst = 0; burst < 3; burst++) {
            simulation.runMillis(10);
            rotationsPerMessage(1, message -> 1 + message % NODES);
        }
        assertEquals(requests, simulation.wire.sent(MessageType.HOLD_CANCEL), "requests after short pauses");

        simulation.runMillis(20);
        assertAtMost(3, rotationsPerMessage(10, message -> 1 + random.nextInt(NODES)), "rotations");
        finish();
    }

    @Test
    void requestGoesOnlyToTheHolder() {
        parkingCluster();
        parkAt(3);
        simulation.network.addFilter((from, to, datagram) -> {
            assertTrue(type(datagram) != MessageType.HOLD_CANCEL || to == 3, "a request to node " + to);
            return false;
        });
        assertEquals(3 * HOP_NANOS, deliveryNanos(1));
    }

    @Test
    void idleRingRotatesOncePerHoldAndRetransmitsNothing() {
        parkingCluster();
        parkAt(2);
        long tokens = simulation.wire.sent(MessageType.ORF_TOKEN);
        long requests = simulation.wire.sent(MessageType.HOLD_CANCEL);

        simulation.runMillis(1800);

        assertEquals(10.0 * NODES, (double) (simulation.wire.sent(MessageType.ORF_TOKEN) - tokens), NODES);
        assertEquals(requests, simulation.wire.sent(MessageType.HOLD_CANCEL));
    }

    @ParameterizedTest
    @EnumSource(names = {"HOLD_CANCEL", "ORF_TOKEN", "MCAST"})
    void repairsALossWithinMilliseconds(MessageType lost) {
        parkingCluster();
        parkAt(3);
        boolean[] isLost = loseNext(lost, lost == MessageType.ORF_TOKEN ? 1 : 3);
        assertAtMost(10e6, (double) deliveryNanos(2), "nanoseconds");
        assertTrue(isLost[0]);
        finish();
    }

    /** This is the state after a ring change, in which every member has messages and the token is slow. */
    @Test
    void lateTokenIsNotRequestedBeforeItCanBeHeld() {
        parkingCluster();
        simulation.nodes().forEach(node -> node.setTokenParking(false));
        deliveryNanos(2);
        long tokens = simulation.wire.tokensSent();
        simulation.runUntil(
                "three idle rotations", TOKEN_MILLIS, () -> simulation.wire.tokensSent() >= tokens + 3 * NODES);
        int[] requests = {0};
        simulation.network.addFilter((from, to, datagram) -> {
            requests[0] += from == 2 && type(datagram) == MessageType.HOLD_CANCEL ? 1 : 0;
            return false;
        });
        boolean[] isLost = loseNext(MessageType.ORF_TOKEN, 1);
        simulation.runUntil("the loss of the token", TOKEN_MILLIS, () -> isLost[0]);

        assertAtMost(30e6, (double) deliveryNanos(2), "nanoseconds");

        assertEquals(0, requests[0]);
        finish();
    }

    @Test
    void repairsATokenThatIsLostByAMemberThatBelievesItParked() {
        parkingCluster();
        parkAt(1);
        boolean[] isTokenLost = loseNext(MessageType.ORF_TOKEN, 3);
        loseNext(MessageType.MCAST, 3);
        assertAtMost(10e6, (double) deliveryNanos(1), "nanoseconds");
        assertTrue(isTokenLost[0]);
        finish();
    }

    @Test
    void confirmsEveryMessageOfAStreamAfterALoss() {
        parkingCluster();
        rotationsPerMessage(5, message -> 2);
        loseNext(MessageType.MCAST, 3);
        assertAtMost(30e6, (double) deliveryNanos(2), "nanoseconds for the first loss");

        assertEquals(1, rotationsPerMessage(5, message -> 2), 0.1);
        loseNext(MessageType.MCAST, 3);
        assertAtMost(3e6, (double) deliveryNanos(2), "nanoseconds for the second loss");
        finish();
    }

    @Test
    void gapInAStreamRequestsTheToken() {
        parkingCluster();
        parkAt(2);
        deliveryNanos(2);
        simulation.runMillis(1);
        long expected = deliveries(node(3).log()) + 2;
        loseNext(MessageType.MCAST, 3);
        node(2).send(64);
        simulation.runMillis(1);
        node(2).send(64);
        simulation.runUntil("the repair", 4, () -> deliveries(node(3).log()) == expected);
        finish();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void survivorsFormARingWhenTheHolderDies(int holder) {
        parkingCluster();
        parkAt(holder);
        node(holder).crash();
        awaitRing(CRASH_BOUND_MILLIS, holder == 1 ? 2 : 1, holder == 3 ? 2 : 3);
        finish();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void followsTheSettingOfEachMemberWithoutANewRing(int member) {
        parkingCluster();
        parkAt(2);
        long views = views(node(1).log());

        node(member).setTokenParking(false);
        assertAtMost(1e6, (double) deliveryNanos(3), "nanoseconds");
        simulation.runMillis(50);
        assertTrue(rotationsPerMessage(50, message -> 1 + message % NODES) >= 30, "the token is still parked");

        node(member).setTokenParking(true);
        assertAtMost(1.2, rotationsPerMessage(50, message -> 2), "rotations");
        assertViews(views, 1, 2, 3);
        finish();
    }

    @Test
    void soleSenderSlowsTheEmptyRotationsOfARingThatCannotPark() {
        parkingCluster();
        node(1).setTokenParking(false);
        simulation.runMillis(1500);
        simulation.observe((from, datagram) -> {
            if (type(datagram) == MessageType.ORF_TOKEN && Header.nodeId(datagram, 0) == 1) {
                assertTrue(datagram.remaining() < ParkingTrailer.TOKEN_LENGTH, "node 1 forwards the trailer");
            }
        });
        assertAtMost(6, rotationsPerMessage(10, message -> 2), "rotations");
        assertAtMost(3e6, (double) deliveryNanos(3), "nanoseconds for the first message of another member");
        assertTrue(rotationsPerMessage(5, message -> message % 10 == 0 ? 3 : 2) > 10, "the token still lingers");
        finish();
    }
}
