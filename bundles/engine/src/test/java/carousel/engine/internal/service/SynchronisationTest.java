package carousel.engine.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.NodeNames;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.Totem;
import carousel.api.service.ClusterService;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.api.totem.TotemSettings;
import carousel.engine.internal.FakeService;
import carousel.itest.doubles.DirectLoop;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests rules S-1 to S-9 on one node. The test creates the other members' messages. */
class SynchronisationTest {
    private static final RingId RING = new RingId(1, 8);

    private final List<String> log = new ArrayList<>();
    private final Sent totem = new Sent();
    private final DirectLoop loop = new DirectLoop();
    private final Synchronisation synchronisation =
            new Synchronisation(totem, loop, () -> NodeNames.NONE, () -> log.add("complete"));

    /** Records the sent messages. */
    private final class Sent implements Totem {
        boolean full;
        boolean stepsWanted;

        @Override
        public boolean multicastAs(int senderNodeId, MessageGroup group, ByteBuffer header, ByteBuffer payload) {
            throw new AssertionError("a synchronisation speaks for this node");
        }

        @Override
        public boolean multicast(MessageGroup group, ByteBuffer header, ByteBuffer payload) {
            if (!full) {
                log.add("send "
                        + (RequestHeader.id(header) == SyncMessages.BARRIER
                                ? "barrier"
                                : "services " + SyncMessages.services(header))
                        + " " + SyncMessages.ring(header));
            }
            return !full;
        }

        @Override
        public void wantTokenSteps(boolean wanted) {
            stepsWanted = wanted;
        }

        @Override
        public void start() {}

        @Override
        public void received(ByteBuffer datagram) {}

        @Override
        public void received(int senderNodeId, ByteBuffer datagram) {}

        @Override
        public void synchronised() {}

        @Override
        public RingStatus status() {
            return new RingStatus(RingState.OPERATIONAL, RING, List.of(), 0, 0, 0, 0, 0, 0, 0);
        }

        @Override
        public Map<RingCounter, Long> statistics() {
            return Map.of();
        }

        @Override
        public void clearStatistics() {}

        @Override
        public void update(TotemSettings settings) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void gather() {}

        @Override
        public void memberGone(int nodeId) {}

        @Override
        public void leave(Runnable done) {}

        @Override
        public void close() {}
    }

    /** A service that records its calls. */
    private final class Service implements ClusterService {
        private final int id;
        private int steps;
        private boolean needsBarrier = true;

        Service(int id, int steps) {
            this.id = id;
            this.steps = steps;
        }

        @Override
        public int id() {
            return id;
        }

        @Override
        public String name() {
            return "s" + id;
        }

        @Override
        public boolean needsBarrier() {
            return needsBarrier;
        }

        @Override
        public void attach(ServiceContext context) {}

        @Override
        public void detach() {}

        @Override
        public void deliver(int function, int senderNodeId, ByteBuffer message) {}

        @Override
        public void syncInit(List<Integer> transitional, List<Integer> members, RingId ring) {
            log.add(name() + " init " + transitional + " " + members);
        }

        @Override
        public boolean syncProcess() {
            log.add(name() + " process");
            return --steps <= 0;
        }

        @Override
        public void syncActivate() {
            log.add(name() + " activate");
        }

        @Override
        public void syncAbort() {
            log.add(name() + " abort");
        }

        @Override
        public void synchronised() {}

        @Override
        public void sendQueueAvailable() {}
    }

    private static SortedMap<Integer, ClusterService> services(Service... services) {
        SortedMap<Integer, ClusterService> byId = new TreeMap<>();
        for (Service service : services) {
            byId.put(service.id(), service);
        }
        return byId;
    }

    private void build(int node, RingId ring, Integer... services) {
        synchronisation.received(node, SyncMessages.serviceBuild(ring, new TreeSet<>(Set.of(services))));
    }

    private void barrier(int node, RingId ring) {
        synchronisation.received(node, SyncMessages.barrier(ring));
    }

    @Test
    void S2_S5_oneServiceGoesThroughItsPhases() {
        synchronisation.start(RING, List.of(1, 2), List.of(1), services(new Service(2, 2)));
        assertEquals(List.of("send services [2] 1.8", "s2 init [1] [1, 2]"), log);
        log.clear();
        build(1, RING, 2);
        build(2, RING, 2);
        assertEquals(List.of("s2 process"), log, "the first step does not wait for the token");
        assertTrue(totem.stepsWanted);
        synchronisation.tokenSent();
        assertEquals(List.of("s2 process", "s2 process", "send barrier 1.8"), log);
        log.clear();
        barrier(1, RING);
        assertFalse(synchronisation.isComplete());
        assertEquals(List.of(), log);
        barrier(2, RING);
        assertEquals(List.of("s2 activate", "complete"), log);
        assertTrue(synchronisation.isComplete());
        assertFalse(totem.stepsWanted);
    }

    @ParameterizedTest
    @CsvSource({"40, true", "5, false"})
    void S7_onlyAUsersServiceIsSkippedIfItNeverEnds(int id, boolean isSkipped) {
        Service endless = new Service(id, Integer.MAX_VALUE);
        synchronisation.start(RING, List.of(1, 2), List.of(1), services(endless));
        build(1, RING, id);
        build(2, RING, id);
        loop.advanceMillis(29_000);
        assertTrue(
                synchronisation.describeWait().matches("It waits for .*2 to synchronise service " + id + " .*"),
                synchronisation::describeWait);
        synchronisation.tokenSent();
        assertFalse(log.contains("send barrier 1.8"));
        loop.advanceMillis(1000);
        synchronisation.tokenSent();
        assertEquals(isSkipped, log.contains("send barrier 1.8"));
        assertEquals(!isSkipped, synchronisation.includes(endless));
    }

    @Test
    void scenario08_S8_everyServiceOfTheMergedListGetsABarrier() {
        synchronisation.start(RING, List.of(1, 2), List.of(1), services(new Service(2, 1)));
        log.clear();
        build(2, RING, 0, 2, 3, 5);
        build(1, RING, 2);
        for (int i = 0; i < 4; i++) {
            synchronisation.tokenSent();
            barrier(1, RING);
            barrier(2, RING);
        }
        assertEquals(
                List.of(
                        "send barrier 1.8",
                        "s2 process",
                        "send barrier 1.8",
                        "s2 activate",
                        "send barrier 1.8",
                        "send barrier 1.8",
                        "complete"),
                log);
    }

    @Test
    void S2_serviceWithoutBarrierIsInitialisedButNotAnnounced() {
        Service stateless = new Service(1, 1);
        stateless.needsBarrier = false;
        synchronisation.start(RING, List.of(1), List.of(1), services(stateless, new Service(2, 1)));
        assertEquals(List.of("send services [2] 1.8", "s1 init [1] [1]", "s2 init [1] [1]"), log);
        log.clear();
        build(1, RING, 2);
        barrier(1, RING);
        assertEquals(List.of("s2 process", "send barrier 1.8", "s2 activate", "complete"), log);
        assertTrue(synchronisation.includes(stateless));
    }

    @Test
    void S3_S5_ignoresMessagesOfAnotherRing() {
        synchronisation.start(RING, List.of(1, 2), List.of(1), services(new Service(2, 1)));
        build(1, RING, 2);
        build(2, new RingId(2, 8), 2);
        build(3, RING, 2);
        log.clear();
        synchronisation.tokenSent();
        assertEquals(List.of(), log);
        assertEquals(Set.of(2), synchronisation.missing());
    }

    @Test
    void S1_aNewRingAbortsTheRound() {
        synchronisation.start(RING, List.of(1, 2), List.of(1), services(new Service(2, 1), new Service(9, 1)));
        build(1, RING, 2, 9);
        build(2, RING, 2, 9);
        synchronisation.tokenSent();
        barrier(1, RING);
        barrier(2, RING);
        log.clear();
        synchronisation.abort();
        assertEquals(List.of("s9 abort"), log, "service 2 was activated already");
        assertFalse(synchronisation.isComplete());
        barrier(1, RING);
        assertEquals(List.of("s9 abort"), log);
    }

    @Test
    void scenario08_S8_completesImmediatelyWithoutServices() {
        synchronisation.start(RING, List.of(1), List.of(1), services());
        build(1, RING);
        assertTrue(synchronisation.isComplete());
    }

    @Test
    void fullQueueIsTriedAgainAtTheNextToken() {
        totem.full = true;
        synchronisation.start(RING, List.of(1), List.of(1), services(new Service(2, 1)));
        assertTrue(totem.stepsWanted);
        totem.full = false;
        log.clear();
        synchronisation.tokenSent();
        assertEquals(List.of("send services [2] 1.8"), log);
        assertFalse(totem.stepsWanted);
    }

    @Test
    void S1_restartsRoundFromEveryStep() {
        for (int steps = 0; steps < 6; steps++) {
            Service service = new Service(2, 2);
            synchronisation.start(RING, List.of(1, 2), List.of(1), services(service));
            step(steps, RING);
            RingId next = new RingId(1, 100 + steps);
            log.clear();
            synchronisation.abort();
            assertEquals(List.of("s2 abort"), log, "after " + steps + " steps");
            synchronisation.start(next, List.of(1, 2), List.of(1, 2), services(service));
            step(6, RING);
            assertFalse(synchronisation.isComplete(), "by messages of the old ring, after " + steps + " steps");
            step(7, next);
            assertTrue(synchronisation.isComplete(), "after " + steps + " steps");
            assertFalse(loop.runningTimers() > 0);
        }
    }

    /** The first steps of a round of service 2; the last one completes it. */
    private void step(int count, RingId ring) {
        List<Runnable> steps = List.of(
                () -> build(1, ring, 2),
                () -> build(2, ring, 2),
                synchronisation::tokenSent,
                synchronisation::tokenSent,
                () -> barrier(2, ring),
                () -> assertFalse(synchronisation.isComplete()),
                () -> barrier(1, ring));
        steps.subList(0, count).forEach(Runnable::run);
    }

    @Test
    void sendsBarrierForFailedService() {
        ClusterService broken = new FakeService(2, "s2", log);
        ((FakeService) broken).fails = "process";
        SortedMap<Integer, ClusterService> services = new TreeMap<>();
        services.put(2, broken);
        synchronisation.start(RING, List.of(1), List.of(1), services);
        log.clear();
        build(1, RING, 2);
        barrier(1, RING);
        assertEquals(List.of("s2 process", "s2 abort", "send barrier 1.8", "complete"), log);
        assertFalse(synchronisation.includes(broken));
    }

    @Test
    void S7_warnsUntilLongRoundCompletes() {
        synchronisation.start(RING, List.of(1, 2), List.of(1), services(new Service(2, 1)));
        loop.advanceMillis(25_000);
        build(1, RING, 2);
        build(2, RING, 2);
        synchronisation.tokenSent();
        loop.advanceMillis(25_000);
        assertTrue(loop.runningTimers() > 0);
        barrier(1, RING);
        barrier(2, RING);
        assertFalse(loop.runningTimers() > 0);
    }

    @Test
    void scenario28_namesMemberThatBlocksRound() {
        synchronisation.start(RING, List.of(1, 2, 3), List.of(1), services(new Service(2, 1)));
        build(1, RING, 2);
        build(3, RING, 2);
        assertEquals(Set.of(2), synchronisation.missing());
        build(2, RING, 2);
        synchronisation.tokenSent();
        barrier(1, RING);
        barrier(2, RING);
        for (int hour = 0; hour < 3; hour++) {
            loop.advanceMillis(3_600_000);
            assertFalse(synchronisation.isComplete());
            assertEquals(Set.of(3), synchronisation.missing());
        }
        barrier(3, RING);
        assertTrue(synchronisation.isComplete());
        assertEquals(Set.of(), synchronisation.missing());
    }

    @Test
    void malformedMessagesAreDropped() {
        synchronisation.start(RING, List.of(1), List.of(1), services(new Service(2, 1)));
        synchronisation.received(1, ByteBuffer.allocate(20).order(ByteOrder.LITTLE_ENDIAN));
        assertEquals(Set.of(1), synchronisation.missing());
    }
}
