package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.NodeNames;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.agreement.LinkReport.Link;
import carousel.service.maglev.internal.common.agreement.LinkReport.Reach;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a node that rests with one that runs only passes, in simulated time. */
class RestTest {
    private static final long BUSY_MILLIS = 250;
    private static final long WARM_UP_MILLIS = 30_000;
    private static final InetAddress GATEWAY = Packets.address("192.0.2.254");

    /** The node 1, whose peers respond a millisecond after a probe until they fail. The gateway always responds. */
    private static final class Node implements LinkWatch.Surroundings {
        private final LinkWatch watch = new LinkWatch();
        private final ProbeBudget budget = new ProbeBudget();
        private final SortedMap<Integer, Link> peers = new TreeMap<>();
        private final List<InetAddress> responses = new ArrayList<>();
        private final long regularMillis;
        private final boolean mayRest;
        private final PassTimer timer;
        long failureMillis = Long.MAX_VALUE;
        long nowMillis;
        int passes;
        private boolean keepsRest;

        Node(int peerCount, long regularMillis, boolean mayRest) {
            this.regularMillis = regularMillis;
            this.mayRest = mayRest;
            for (int id = 2; id <= peerCount + 1; id++) {
                Optional<InetAddress> own = Optional.of(Packets.address("192.0.2." + id));
                peers.put(id, new Link(Set.of(), own, Set.of(), Set.of(), Set.of(), Set.of(), Reach.NEIGHBOUR));
            }
            Semaphore wakeups = new Semaphore(0) {
                private static final long serialVersionUID = 1L;

                @Override
                public boolean tryAcquire(long timeout, TimeUnit unit) {
                    responses.forEach(address -> watch.received(address, 1, true));
                    responses.clear();
                    nowMillis += unit.toMillis(timeout);
                    return false;
                }
            };
            timer = new PassTimer(wakeups, this::nanos, () -> true, new OwnerRequirements());
        }

        private long nanos() {
            return TimeUnit.MILLISECONDS.toNanos(nowMillis);
        }

        private void send(LinkWatch.Request request) {
            if (nowMillis < failureMillis || request.address().equals(GATEWAY)) {
                responses.add(request.address());
            }
        }

        /** Runs a pass or a step of the rest, and waits for the next, like the {@link AddressKeeper}. Returns the report of the pass. */
        Link pass() throws IOException, InterruptedException {
            passes += keepsRest ? 0 : 1;
            (keepsRest
                            ? watch.repeatedProbes(this::send, nanos())
                            : watch.dueProbes(1, peers, this, this::send, nanos()))
                    .forEach(offer -> budget.offer(1, offer));
            boolean hasSentAll = budget.send(nanos());
            boolean isResting = keepsRest || (hasSentAll && watch.isHealthy() && mayRest);
            Link report = watch.report(Set.of(), Optional.empty());
            long millis = !keepsRest && watch.isInDoubt() ? BUSY_MILLIS : regularMillis;
            keepsRest =
                    timer.await(TimeUnit.MILLISECONDS.toNanos(millis), false, true) && isResting && watch.isAnswered();
            return report;
        }

        @Override
        public List<InetAddress> gateways() {
            return List.of(GATEWAY);
        }

        @Override
        public List<InetAddress> neighbours() {
            return List.of();
        }

        @Override
        public boolean isOnLink(InetAddress address) {
            return true;
        }

        @Override
        public boolean isFloating(InetAddress address) {
            return false;
        }
    }

    /** Returns the times from a failure of all peers until no report names one as responding, for all phases. */
    private static LongSummaryStatistics detectionMillis(int peerCount, long regularMillis, boolean mayRest)
            throws IOException, InterruptedException {
        LongSummaryStatistics times = new LongSummaryStatistics();
        for (long phaseMillis = 1; phaseMillis < 42_000; phaseMillis += 250) {
            Node node = new Node(peerCount, regularMillis, mayRest);
            node.failureMillis = WARM_UP_MILLIS + phaseMillis;
            long passMillis = 0;
            while (node.pass().silentNodeIds().size() < peerCount) {
                passMillis = node.nowMillis;
                assertTrue(passMillis < 3 * WARM_UP_MILLIS, "the failure is never detected");
            }
            times.accept(passMillis - node.failureMillis);
        }
        return times;
    }

    @ParameterizedTest
    @ValueSource(longs = {500, 1000})
    void restDelaysTheVerdictOnAFailedNodeNeitherAtWorstNorOnAverage(long regularMillis)
            throws IOException, InterruptedException {
        for (int peerCount = 1; peerCount <= 8; peerCount++) {
            LongSummaryStatistics regular = detectionMillis(peerCount, regularMillis, false);
            LongSummaryStatistics resting = detectionMillis(peerCount, regularMillis, true);
            String times = peerCount + " peers: " + resting + " at rest, " + regular + " otherwise";
            assertTrue(resting.getMax() <= regular.getMax(), times);
            assertTrue(resting.getAverage() <= regular.getAverage(), times);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {500, 1000})
    void nodeWithTwoPeersNeedsNoPassAtRest(long regularMillis) throws IOException, InterruptedException {
        Node node = new Node(2, regularMillis, true);
        while (node.nowMillis < WARM_UP_MILLIS) {
            node.pass();
        }
        node.passes = 0;
        for (long endMillis = node.nowMillis + 21_000; node.nowMillis < endMillis; ) {
            assertEquals(Set.of(2, 3), node.pass().respondingNodeIds());
        }
        assertEquals(0, node.passes);
    }

    /**
     * A longer step would delay the removal of the address after a suspend, or while the event loop is blocked. After an
     * earlier renewal, the address of a killed owner would expire later.
     */
    @Test
    void ownerAtRestStepsAndRenewsAtTheRegularTimes() throws IOException {
        Assignment none = Assignment.NONE;
        Assignment owner = new Assignment(Set.of("a"), 0, true, Map.of(), none.peers(), none.links(), Set.of());
        FloatingNetwork.Lease address = new FloatingNetwork.Lease(Packets.address("192.0.2.10"), 32, 2);
        Lifetime lifetime = new Lifetime(5, 1000);
        FloatingPass.Memory memory = new FloatingPass.Memory(new RestGuard(() -> {}));
        List<Long> stepMillis = new ArrayList<>();
        List<Long> renewalMillis = new ArrayList<>();
        try (FloatingNetwork network = FloatingNetwork.open()) {
            LinkSurvey survey = new LinkSurvey(network, owner, NodeNames.NONE);
            Rest rest = new Rest(memory, network, survey, owner, Map.of(), 500, TimeUnit.SECONDS.toNanos(6));
            for (long millis = 0; millis <= 3000; ) {
                long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
                stepMillis.add(millis);
                if (memory.leases.isDue(address, lifetime, nanos)) {
                    memory.leases.renewed(address, lifetime, nanos);
                    renewalMillis.add(millis);
                }
                millis += memory.leases.millisUntilRenewal(nanos, rest.intervalMillis());
            }
        }
        assertEquals(List.of(0L, 500L, 1000L, 1500L, 2000L, 2500L, 3000L), stepMillis);
        assertEquals(List.of(0L, 1000L, 2000L, 3000L), renewalMillis);
    }

    @Test
    void restForgetsTheClaimsOfTheOwnerButNotThoseOfAnotherHost() {
        AddressWatch watch = new AddressWatch();
        watch.update(mac -> mac == 1, mac -> mac == 2, true, 0);
        watch.claimed(2, 0);
        assertTrue(watch.forgetExpectedClaims());
        assertEquals(List.of(), watch.holders());
        watch.claimed(3, 0);
        assertFalse(watch.forgetExpectedClaims());
    }

    @Test
    void unexpectedHostEndsTheRestOnceAndPreventsTheNext() {
        AtomicInteger wakeups = new AtomicInteger();
        RestGuard guard = new RestGuard(wakeups::incrementAndGet);
        AddressWatch watch = new AddressWatch();
        watch.update(mac -> mac == 1, mac -> mac == 2, true, 0);
        assertTrue(guard.endPass(true));
        guard.received(watch, 1);
        guard.received(watch, 2);
        assertEquals(0, wakeups.get());

        guard.received(watch, 3);
        guard.received(watch, 4);
        assertEquals(1, wakeups.get());
        assertFalse(guard.endPass(true));
        assertTrue(guard.endPass(true));
    }
}
