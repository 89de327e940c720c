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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a node that rests with one that keeps the regular interval, in simulated time. */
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
        private boolean wasResting;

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
            timer = new PassTimer(wakeups, this::nanos, () -> true, watch::isAnswered, new OwnerRequirements());
        }

        private long nanos() {
            return TimeUnit.MILLISECONDS.toNanos(nowMillis);
        }

        private void send(LinkWatch.Request request) {
            if (nowMillis < failureMillis || request.address().equals(GATEWAY)) {
                responses.add(request.address());
            }
        }

        /** Returns another node's report as that of the peer 2, without witnesses. */
        Link asPeer(Link report) {
            return new Link(
                    Set.of(),
                    Objects.requireNonNull(peers.get(2)).ownAddress(),
                    Set.of(),
                    Set.of(),
                    report.respondingNodeIds(),
                    Set.of(),
                    Reach.NEIGHBOUR);
        }

        int countDueProbes(long nanos) throws IOException {
            return watch.dueProbes(1, peers, this, this::send, nanos).size();
        }

        /** Runs a pass or a step of the rest, and waits for the next, like the {@link AddressKeeper}. Returns the report of the pass. */
        Link pass() throws IOException, InterruptedException {
            passes++;
            (keepsRest
                            ? watch.repeatedProbes(this::send, nanos())
                            : watch.dueProbes(1, peers, this, this::send, nanos()))
                    .forEach(offer -> budget.offer(1, offer));
            boolean isResting = budget.send(nanos()) && watch.isHealthy() && mayRest;
            Link report = watch.report(Set.of(), Optional.empty());
            long millis = watch.isInDoubt() ? BUSY_MILLIS : regularMillis;
            if (isResting) {
                millis = PassTimer.restMillis(regularMillis, watch.nanosSinceRound(nanos()), Long.MAX_VALUE);
            }
            keepsRest = timer.await(TimeUnit.MILLISECONDS.toNanos(millis), wasResting || isResting, false, true)
                    && isResting;
            wasResting = isResting;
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
    @CsvSource({"500, 28", "1000, 12"})
    void nodeWithTwoPeersNeedsFewerPassesAtRest(long regularMillis, int passesIn21Seconds)
            throws IOException, InterruptedException {
        Node node = new Node(2, regularMillis, true);
        while (node.nowMillis < WARM_UP_MILLIS) {
            node.pass();
        }
        node.passes = 0;
        for (long endMillis = node.nowMillis + 21_000; node.nowMillis < endMillis; ) {
            assertEquals(Set.of(2, 3), node.pass().respondingNodeIds());
        }
        assertEquals(passesIn21Seconds, node.passes);
    }

    /** A node that took a second longer would make the other one seem to be cut off when the whole switch fails. */
    @Test
    void spareAtRestProbesAsSoonAsTheOwnerMissesAResponse() throws IOException, InterruptedException {
        Node owner = new Node(1, 500, true);
        Node spare = new Node(1, 1000, true);
        for (int i = 0; i < 20; i++) {
            spare.peers.put(2, spare.asPeer(owner.pass()));
            spare.pass();
        }
        long roundNanos = spare.nanos() - spare.watch.nanosSinceRound(spare.nanos());
        owner.failureMillis = 0;

        spare.peers.put(2, spare.asPeer(owner.pass()));
        assertEquals(0, spare.countDueProbes(roundNanos + TimeUnit.MILLISECONDS.toNanos(200)));
        spare.peers.put(2, spare.asPeer(owner.pass()));
        assertEquals(1, spare.countDueProbes(roundNanos + TimeUnit.MILLISECONDS.toNanos(250)));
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
                millis += memory.leases.millisUntilRenewal(nanos, rest.intervalMillis(nanos));
            }
            assertEquals(750, new Rest(memory, network, survey, none, Map.of(), 500, Long.MAX_VALUE).intervalMillis(0));
        }
        assertEquals(List.of(0L, 500L, 1000L, 1500L, 2000L, 2500L, 3000L), stepMillis);
        assertEquals(List.of(0L, 1000L, 2000L, 3000L), renewalMillis);
    }

    @Test
    void probeForAnAddressShortensTheRestButAddsNoPass() {
        assertEquals(1200, PassTimer.restMillis(1000, 0, TimeUnit.MILLISECONDS.toNanos(1200)));
        assertEquals(1000, PassTimer.restMillis(1000, 0, TimeUnit.MILLISECONDS.toNanos(100)));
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
