package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.agreement.LinkReport.Link;
import carousel.service.maglev.internal.common.agreement.LinkReport.Reach;
import carousel.service.maglev.internal.floating.ProbeBudget.Offer;
import carousel.service.maglev.internal.floating.ProbeBudget.Pace;
import carousel.service.maglev.internal.floating.ProbeBudget.Purpose;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProbeBudgetTest {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final class NoWitnesses implements LinkWatch.Surroundings {
        @Override
        public List<InetAddress> gateways() {
            return List.of();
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

    /** Asserts that no second has more than {@code limit} of the ascending times. */
    static void assertRate(int limit, List<Long> nanos, String when) {
        for (int i = limit; i < nanos.size(); i++) {
            assertTrue(nanos.get(i) - nanos.get(i - limit) > SECOND_NANOS, when);
        }
    }

    /** Some members never respond, as in a private VLAN, and the node has many addresses. */
    @Test
    void nodeAtRestSendsFiveFramesPerSecondForAnyRingAndStillProbesItsPeers() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            int members = 2 + random.nextInt(60);
            int addresses = random.nextInt(200);
            SortedMap<Integer, Link> peers = new TreeMap<>();
            for (int id = 2; id <= members; id++) {
                Optional<InetAddress> own = Optional.of(Packets.address("192.0.2." + id));
                peers.put(id, new Link(Set.of(), own, Set.of(), Set.of(), Set.of(), Set.of(), Reach.NEIGHBOUR));
            }
            ProbeBudget budget = new ProbeBudget();
            List<LinkWatch> ipVersions = List.of(new LinkWatch(), new LinkWatch());
            List<Long> all = new ArrayList<>();
            List<Long> atRest = new ArrayList<>();
            int peerProbes = 0;
            for (long nanos = 0; nanos < 60 * SECOND_NANOS; nanos += (20 + random.nextInt(480)) * 1_000_000L) {
                List<LinkWatch.Request> requests = new ArrayList<>();
                for (LinkWatch watch : ipVersions) {
                    List<Offer> offers = watch.dueProbes(
                            1,
                            peers,
                            new NoWitnesses(),
                            request -> {
                                requests.add(request);
                                if (request.address().getAddress()[3] % 4 != 0) {
                                    watch.received(request.address(), 1, true);
                                }
                            },
                            nanos);
                    offers.forEach(offer -> budget.offer(1, offer));
                }
                int before = all.size();
                for (int i = 0; i < addresses; i++) {
                    budget.offer(
                            1,
                            new Offer(Pace.ROUTINE, i % 2 == 0 ? Purpose.TAKEOVER : Purpose.ANNOUNCEMENT, i, all::add));
                }
                budget.send(nanos);
                for (int i = 0; i < requests.size(); i++) {
                    all.add(nanos);
                }
                if (nanos > 20 * SECOND_NANOS) {
                    atRest.addAll(all.subList(before, all.size()));
                    peerProbes += requests.size();
                }
            }
            assertRate(5, atRest, "seed " + seed);
            assertRate(13, all, "seed " + seed + ", while hosts fall silent");
            assertTrue(peerProbes >= 40, "seed " + seed + " has only " + peerProbes + " probes of peers");
        }
    }

    @Test
    void limitIsForEachInterfaceAndDoesNotDelayTakeover() {
        ProbeBudget budget = new ProbeBudget();
        List<Long> sent = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            budget.offer(i % 2, new Offer(Pace.ROUTINE, Purpose.CONFLICT, 0, sent::add));
            budget.offer(0, new Offer(Pace.IMMEDIATE, Purpose.TAKEOVER, 0, sent::add));
        }
        budget.send(0);
        assertEquals(5 + 5 + 20, sent.size());
    }
}
