package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.quorum.QuorumState;
import carousel.itest.doubles.SimulatedGroup;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.LinkSecurity.Standing;
import carousel.service.satellite.internal.roster.RosterMessage;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Whatever happens to all satellites at once, a turn of a parent's event loop serves only a few of them. */
class WorkPerTurnTest {
    private static final int SATELLITES = 1500;

    /** Connection attempts, written TLS records and closed sockets. */
    private static final int MAX_OPERATIONS_PER_TURN = 300;

    private static final int MAX_KEY_CHANGES_PER_TURN = 600;
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int MAX_STEPS = 20_000;

    private final SimulatedGroup group = new SimulatedGroup(1, 2);
    private final CrowdedParent one = new CrowdedParent(1, group.cpg(1), SATELLITES);
    private final CrowdedParent two = new CrowdedParent(2, group.cpg(2), SATELLITES);
    private final List<CrowdedParent> running = new ArrayList<>(List.of(one, two));

    private static long operations(CrowdedParent parent) {
        return parent.attempts + parent.writes + parent.closes;
    }

    /** Runs an event and all tasks that it submits, as the event loop does before it reads the next packet. */
    private boolean turn(BooleanSupplier event) {
        List<Long> before = running.stream().map(WorkPerTurnTest::operations).toList();
        boolean hasHappened = event.getAsBoolean();
        for (int i = 0; i < running.size(); i++) {
            CrowdedParent parent = running.get(i);
            parent.loop.run();
            long operations = operations(parent) - before.get(i);
            assertTrue(operations <= MAX_OPERATIONS_PER_TURN, operations + " operations on sockets in one turn");
            int keys = parent.icmap.log.size();
            assertTrue(keys <= MAX_KEY_CHANGES_PER_TURN, keys + " changes of cmap keys in one turn");
            parent.icmap.log.clear();
        }
        return hasHappened;
    }

    private void inOneTurn(Runnable event) {
        turn(() -> {
            event.run();
            return true;
        });
    }

    private void runUntil(BooleanSupplier condition) {
        for (int step = 0; !condition.getAsBoolean(); step++) {
            assertTrue(step < MAX_STEPS, "the parents did not finish within the simulated time");
            while (turn(group::step)) {
                // the condition delivers the parents' messages
            }
            for (CrowdedParent parent : running) {
                while (!parent.inputs.isEmpty()) {
                    inOneTurn(parent.inputs.remove());
                }
                long endNanos = parent.loop.nanoTime() + STEP_NANOS;
                while (turn(() -> parent.loop.expireNext(endNanos - parent.loop.nanoTime()))) {
                    // the condition runs the timers
                }
                parent.loop.advanceNanos(endNanos - parent.loop.nanoTime());
            }
        }
    }

    private void runSeconds(int seconds) {
        long endNanos = one.loop.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        runUntil(() -> one.loop.nanoTime() >= endNanos);
    }

    private void awaitLoads(int first, int second) {
        runUntil(() -> one.admitted.size() == first && two.admitted.size() == second);
    }

    private void connectAll() {
        awaitLoads(SATELLITES / 2, SATELLITES / 2);
        runSeconds(4);
        running.forEach(parent ->
                assertEquals(SATELLITES / 2, parent.connections.standbyCount().ready()));
    }

    @Test
    void allStartAtOnce() {
        connectAll();
        assertEquals(2L * SATELLITES, one.attempts + two.attempts);
        long connected = one.icmap.keys.entrySet().stream()
                .filter(key -> key.getKey().endsWith(".state") && key.getValue().equals(CmapValue.of("connected")))
                .count();
        assertEquals(SATELLITES, connected);
    }

    @Test
    void allReturnAfterANetworkFailure() {
        running.forEach(parent -> parent.isReachable = false);
        runSeconds(5);
        running.forEach(parent -> parent.isReachable = true);
        runUntil(() -> one.admitted.size() + two.admitted.size() == SATELLITES);
    }

    @Test
    void silentSatellitesDoNotDelayOneThatHasLongRefused() {
        running.forEach(parent -> parent.isReachable = false);
        running.forEach(parent -> parent.isSilent = satellite -> satellite != 1001);
        runSeconds(70);
        running.forEach(parent -> parent.isReachable = true);
        runSeconds(5);
        assertEquals(1, one.admitted.size() + two.admitted.size());
    }

    @Test
    void silentNameServerDoesNotDelayOtherSatellites() {
        int last = 1000 + SATELLITES;
        running.forEach(parent -> parent.awaitsName = satellite -> satellite != last);
        long startNanos = one.loop.nanoTime();

        runUntil(() -> one.admitted.contains(last) || two.admitted.contains(last));
        runUntil(() -> one.attempts + two.attempts == 2); // The second one is the spare connection.
        assertTrue(one.loop.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(5));

        for (CrowdedParent parent : running) {
            parent.awaitsName = satellite -> false;
            parent.inputs.addAll(parent.lookups.values());
        }
        runUntil(() -> one.admitted.size() + two.admitted.size() == SATELLITES);
    }

    @Test
    void halfLoseTheirParent() {
        connectAll();
        long attempts = one.attempts;
        running.remove(two);
        inOneTurn(() -> group.crash(2));
        runUntil(() -> one.admitted.size() == SATELLITES);
        assertEquals(attempts, one.attempts, "the spare connections need no further handshake");
    }

    @Test
    void allReceiveABurstAndTheQuorum() {
        connectAll();
        long writes = one.writes;
        inOneTurn(() -> one.deliver(3 * LinkChannel.RECORD_BYTES));
        runUntil(() -> one.writes == writes + 4 * SATELLITES / 2);
        inOneTurn(() -> one.connections.broadcast(new Frame.Quorum(QuorumState.UNDECIDED)));
        runUntil(() -> one.writes == writes + 5 * SATELLITES / 2);
    }

    @Test
    void drainAndSpreadFinish() {
        connectAll();
        inOneTurn(() -> one.connections.submit(RosterMessage.of(Kind.DRAIN, 2, List.of())));
        awaitLoads(SATELLITES, 0);
        inOneTurn(() -> one.connections.submit(RosterMessage.of(Kind.RESUME, 2, List.of())));
        inOneTurn(() -> one.connections.submit(RosterMessage.of(Kind.SPREAD, 0, List.of())));
        awaitLoads(SATELLITES / 2, SATELLITES / 2);
    }

    @Test
    void stoppedParentLeavesNoSocketOpen() {
        connectAll();
        one.connections.close();
        assertEquals(one.attempts, one.closes);
    }

    @Test
    void credentialsChange() {
        connectAll();
        one.standing = Standing.WITHDRAWN;
        inOneTurn(one.connections::credentialsChanged);
        one.standing = Standing.CURRENT;
        runUntil(() -> one.closes >= SATELLITES && one.admitted.size() + two.admitted.size() == SATELLITES);
    }
}
