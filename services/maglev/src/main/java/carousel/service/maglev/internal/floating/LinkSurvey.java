package carousel.service.maglev.internal.floating;

import carousel.api.internal.NodeNames;
import carousel.service.maglev.internal.common.agreement.LinkReport.Link;
import carousel.service.maglev.internal.common.config.LinkLocalIds;
import carousel.service.maglev.internal.common.reconcile.Problem;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingNetwork.Place;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of a {@link FloatingPass} that runs the {@link LinkWatch} of each interface and describes its results. */
final class LinkSurvey {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private static final String REMEDY = " Check the switch port, its VLAN and the switch's uplink.";

    private final FloatingNetwork network;
    private final Assignment assignment;
    private final NodeNames names;
    private final Map<NeighbourPorts.Key, Segment> segments = new LinkedHashMap<>();
    private final List<Link> links = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();
    private final Map<InetAddress, String> obstacles = new HashMap<>();

    /** The ids of the floating addresses of one IP version on one interface. */
    private record Segment(NeighbourPorts.Entry entry, Place place, Set<InetAddress> floating) {
        InetAddress first() {
            return floating.iterator().next();
        }
    }

    private record HostView(FloatingNetwork network, Segment segment, Set<InetAddress> floating)
            implements LinkWatch.Surroundings {
        @Override
        public List<InetAddress> gateways() throws IOException {
            return network.gateways(segment.place().index(), segment.first());
        }

        @Override
        public List<InetAddress> neighbours() throws IOException {
            return network.neighbours(segment.place().index(), segment.first());
        }

        @Override
        public boolean isOnLink(InetAddress address) {
            return !address.isLinkLocalAddress()
                    && network.isOnLink(address, segment.place().index());
        }

        @Override
        public boolean isFloating(InetAddress address) {
            return floating.contains(address);
        }
    }

    LinkSurvey(FloatingNetwork network, Assignment assignment, NodeNames names) {
        this.network = network;
        this.assignment = assignment;
        this.names = names;
    }

    void add(NeighbourPorts.Entry entry, Place place, InetAddress id) {
        segments.computeIfAbsent(entry.key(), key -> new Segment(entry, place, new LinkedHashSet<>()))
                .floating()
                .add(id);
    }

    /** Offers the probes that are due. {@code ids} are those of all floating addresses. */
    void offerProbes(int nodeId, Set<InetAddress> ids, ProbeBudget budget, long nowNanos) throws IOException {
        Set<InetAddress> floating = ids.stream().map(LinkLocalIds::addressOf).collect(Collectors.toSet());
        for (Segment segment : segments.values()) {
            HostView view = new HostView(network, segment, floating);
            segment.entry()
                    .watch()
                    .dueProbes(nodeId, peers(segment), view, request -> send(segment, request), nowNanos)
                    .forEach(offer -> budget.offer(segment.place().index(), offer));
        }
    }

    /** Offers the same probes again during a {@link Rest}. */
    void repeatProbes(ProbeBudget budget, long nowNanos) {
        for (Segment segment : segments.values()) {
            segment.entry()
                    .watch()
                    .repeatedProbes(request -> send(segment, request), nowNanos)
                    .forEach(offer -> budget.offer(segment.place().index(), offer));
        }
    }

    /** Collects the results. {@code served} has the ids of this node's addresses. */
    void evaluate(Set<InetAddress> served) {
        for (Segment segment : segments.values()) {
            LinkWatch watch = segment.entry().watch();
            // On an interface without a permanent address, only the owner can be probed.
            Optional<InetAddress> own = network.sourceFor(
                            segment.first(), segment.place().index())
                    .or(() -> segment.floating().stream()
                            .filter(served::contains)
                            .findFirst()
                            .map(LinkLocalIds::addressOf));
            links.add(watch.report(segment.floating(), own));
            describe(segment, watch);
        }
    }

    private SortedMap<Integer, Link> peers(Segment segment) {
        SortedMap<Integer, Link> peers = new TreeMap<>();
        assignment
                .links()
                .reports()
                .forEach((id, report) -> report.links().stream()
                        .filter(link -> !Collections.disjoint(link.floating(), segment.floating()))
                        .findFirst()
                        .ifPresent(link -> peers.put(id, link)));
        return peers;
    }

    private void send(Segment segment, LinkWatch.Request request) {
        int length = segment.first().getAddress().length;
        if (request.address().getAddress().length != length) {
            return; // from a malformed report
        }
        try {
            InetAddress source = network.sourceFor(
                            request.address(), segment.place().index())
                    .orElse(InetAddress.getByAddress(new byte[length]));
            segment.entry().port().request(request.address(), source, request.mac());
        } catch (IOException e) {
            // The probe counts as unanswered, because an interface that cannot send serves no client either.
            LOG.debug("Cannot send a probe on {}", segment.place().name(), e);
        }
    }

    private void describe(Segment segment, LinkWatch watch) {
        String name = segment.place().name();
        String subject = "floating " + name + (segment.entry().key().isV6() ? " IPv6" : " IPv4");
        Optional<Integer> better = segment.floating().stream()
                .map(assignment.links().cutOff()::get)
                .filter(Objects::nonNull)
                .findFirst();
        Set<Integer> lost = watch.lostNodeIds();
        if (better.isPresent()) {
            problems.add(new Problem(
                    subject,
                    "This node is cut off from the network on " + name + ", which " + names.describe(better.get())
                            + " reaches." + REMEDY));
        } else if (watch.isIsolated()) {
            problems.add(new Problem(
                    subject, "No host responds on " + name + ", and no other node can do better." + REMEDY));
        } else if (!lost.isEmpty()) {
            problems.add(new Problem(
                    subject,
                    "No response from " + names.list(lost) + " on " + name + ". One side is cut off from the clients."
                            + REMEDY));
        }
        for (InetAddress address : segment.floating()) {
            if (watch.isIsolated() || assignment.links().cutOff().containsKey(address)) {
                obstacles.put(address, "This node is cut off from the network on " + name + ".");
            }
        }
    }

    List<Link> links() {
        return List.copyOf(links);
    }

    List<Problem> problems() {
        return problems;
    }

    /** Returns why clients cannot reach an address on this node, by address. */
    Map<InetAddress, String> obstacles() {
        return obstacles;
    }

    boolean hasPeers() {
        return !links.isEmpty() && !assignment.links().reports().isEmpty();
    }

    boolean isHealthy() {
        return segments.values().stream()
                .allMatch(segment -> segment.entry().watch().isHealthy());
    }

    boolean isInDoubt() {
        return segments.values().stream()
                .anyMatch(segment -> segment.entry().watch().isInDoubt());
    }
}
