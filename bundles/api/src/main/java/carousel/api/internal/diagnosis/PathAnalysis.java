package carousel.api.internal.diagnosis;

import carousel.api.internal.diagnosis.Finding.Kind;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the faults of paths between nodes. If most paths of one node show the same symptom, they become one finding
 * that names this node. Otherwise each path has its own finding, because either end may be at fault.
 */
final class PathAnalysis {
    /** The share of unanswered pings from which loss is reported. Lower loss does not noticeably delay the ring. */
    private static final int MIN_LOSS_PERCENT = 10;

    /** A link is slow if its round-trip time exceeds the eviction timeout divided by this number. */
    private static final int SLOW_DIVISOR = 8;

    private record Category(Kind kind, int linkNumber) {}

    /**
     * A pair of nodes. For {@link Kind#ONE_WAY} it is the failing direction; otherwise {@code from} is the lower id.
     */
    private record Path(int from, int to) {
        int otherEnd(int nodeId) {
            return from == nodeId ? to : from;
        }
    }

    /** A node that may be the cause of a symptom, as the sender or as the receiver. */
    private record Suspect(int nodeId, boolean isSender) {}

    private final Diagnosis diagnosis;
    private final Map<Path, PeerReport> observations = new LinkedHashMap<>();

    /** For each node, the peers for which a path report exists, whether from that node or from the peer. */
    private final Map<Integer, Set<Integer>> observedPeers = new HashMap<>();

    /** The affected paths for each kind of fault and link, with a measured value such as the loss or the MTU. */
    private final Map<Category, Map<Path, Long>> symptoms = new LinkedHashMap<>();

    PathAnalysis(Diagnosis diagnosis) {
        this.diagnosis = diagnosis;
        for (NodeReport report : diagnosis.currentReports()) {
            for (PeerReport peer : report.peers()) {
                observations.put(new Path(report.nodeId(), peer.nodeId()), peer);
                observedPeers
                        .computeIfAbsent(report.nodeId(), id -> new HashSet<>())
                        .add(peer.nodeId());
                observedPeers
                        .computeIfAbsent(peer.nodeId(), id -> new HashSet<>())
                        .add(report.nodeId());
            }
        }
        observations.forEach(this::examine);
    }

    private void examine(Path path, PeerReport peer) {
        boolean isRelayed = peer.route() == Route.RELAYED;
        if (isRelayed) {
            add(Kind.RELAYED, Finding.NO_LINK, path, Integer.toUnsignedLong(peer.relayNodeId()));
        }
        boolean receives = peer.links().stream()
                .anyMatch(link -> link.state() == PathState.UP || link.state() == PathState.RECEIVE_ONLY);
        if (!receives && peer.keyMismatch()) {
            add(Kind.KEY_MISMATCH, Finding.NO_LINK, path, 0);
        } else if (!receives && !isRelayed && !reverseIs(PathState.RECEIVE_ONLY, path, Finding.NO_LINK)) {
            add(Kind.UNREACHABLE, Finding.NO_LINK, path, 0);
        } else {
            peer.links().forEach(link -> examine(path, link));
        }
    }

    private void examine(Path path, PathReport link) {
        int number = link.linkNumber();
        if (link.state() == PathState.RECEIVE_ONLY && !reverseIs(PathState.UP, path, number)) {
            // The link is not one-way if the other end reports it as up: it has then just recovered.
            add(Kind.ONE_WAY, number, path, 0);
        } else if (link.state() == PathState.SILENT && !reverseIs(PathState.RECEIVE_ONLY, path, number)) {
            add(Kind.LINK_DOWN, number, path, 0);
        } else if (link.state() == PathState.UP) {
            if (link.lossPercent() >= MIN_LOSS_PERCENT) {
                add(Kind.PACKET_LOSS, number, path, link.lossPercent());
            }
            if (link.dropsLargePackets()) {
                add(Kind.MTU_BLACK_HOLE, number, path, link.dataMtuBytes());
            }
            long evictionMillis = diagnosis.failover().evictionMillis();
            long roundTripMillis = link.roundTripMicros() / 1000;
            if (evictionMillis > 0 && roundTripMillis > evictionMillis / SLOW_DIVISOR) {
                add(Kind.HIGH_LATENCY, number, path, roundTripMillis);
            }
        }
    }

    /**
     * Returns whether the node at the other end of the path reports this state for the link. If the link number is
     * {@link Finding#NO_LINK}, any link matches.
     */
    private boolean reverseIs(PathState state, Path path, int linkNumber) {
        PeerReport reverse = observations.get(new Path(path.to(), path.from()));
        return reverse != null
                && reverse.links().stream()
                        .anyMatch(link -> link.state() == state
                                && (linkNumber == Finding.NO_LINK || link.linkNumber() == linkNumber));
    }

    private void add(Kind kind, int linkNumber, Path path, long value) {
        // The paths to a stopped node fail one after the other. Only packets from it show that it runs again.
        boolean showsPackets = kind == Kind.KEY_MISMATCH || kind == Kind.ONE_WAY;
        if (!showsPackets && (diagnosis.hasStoppedCleanly(path.from()) || diagnosis.hasStoppedCleanly(path.to()))) {
            return;
        }
        boolean keepsOrder = kind == Kind.ONE_WAY || Integer.compareUnsigned(path.from(), path.to()) < 0;
        symptoms.computeIfAbsent(new Category(kind, linkNumber), category -> new LinkedHashMap<>())
                .merge(keepsOrder ? path : new Path(path.to(), path.from()), value, Math::max);
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        symptoms.forEach((category, values) -> {
            Set<Path> unexplained = new HashSet<>(values.keySet());
            for (Map.Entry<Suspect, List<Path>> suspect : suspects(category.kind(), values.keySet())) {
                List<Path> paths = suspect.getValue();
                long newPaths = paths.stream().filter(unexplained::contains).count();
                if (newPaths > 1 && share(suspect.getKey(), newPaths) > 0.5) {
                    paths.forEach(unexplained::remove);
                    findings.add(finding(category, suspect.getKey(), paths, values));
                }
            }
            values.keySet().stream()
                    .filter(unexplained::contains)
                    .forEach(path -> findings.add(finding(category, subjectOf(category, path), List.of(path), values)));
        });
        return findings;
    }

    /**
     * Groups the faulty paths by the nodes at their ends. The node with the largest share of faulty paths comes first.
     */
    private List<Map.Entry<Suspect, List<Path>>> suspects(Kind kind, Set<Path> paths) {
        Map<Suspect, List<Path>> suspects = new LinkedHashMap<>();
        for (Path path : paths) {
            for (Suspect end : List.of(new Suspect(path.from(), true), new Suspect(path.to(), kind != Kind.ONE_WAY))) {
                suspects.computeIfAbsent(end, key -> new ArrayList<>()).add(path);
            }
        }
        return suspects.entrySet().stream()
                .sorted(Comparator.comparingDouble(
                        entry -> -share(entry.getKey(), entry.getValue().size())))
                .toList();
    }

    private double share(Suspect suspect, long paths) {
        return (double) paths
                / observedPeers.getOrDefault(suspect.nodeId(), Set.of()).size();
    }

    /**
     * Chooses the node that a finding about a single path names first. This is {@code path.from()}, unless the fault
     * affects both directions and the other node is outside the ring.
     */
    private Suspect subjectOf(Category category, Path path) {
        boolean namesOtherEnd =
                category.kind() != Kind.ONE_WAY && !diagnosis.members().contains(path.to());
        return new Suspect(namesOtherEnd ? path.to() : path.from(), true);
    }

    private Finding finding(Category category, Suspect suspect, List<Path> paths, Map<Path, Long> values) {
        List<Integer> peers = paths.stream()
                .map(path -> path.otherEnd(suspect.nodeId()))
                .sorted(Integer::compareUnsigned)
                .toList();
        List<Long> measured = paths.stream().map(values::get).toList();
        return new Finding(
                category.kind(),
                suspect.nodeId(),
                peers,
                category.linkNumber(),
                message(category, suspect, diagnosis.list(peers), measured));
    }

    private String message(Category category, Suspect suspect, String peers, List<Long> values) {
        String node = diagnosis.describe(suspect.nodeId());
        String between = " between " + node + " and " + peers;
        String link = "Link " + category.linkNumber() + between;
        long max = values.stream().mapToLong(Long::longValue).max().orElseThrow();
        return switch (category.kind()) {
            case KEY_MISMATCH -> "Packets" + between + " arrive but cannot be decrypted.";
            case UNREACHABLE -> "No path works" + between + ".";
            case ONE_WAY ->
                "On link " + category.linkNumber() + ", packets from "
                        + (suspect.isSender() ? node + " do not reach " + peers : peers + " do not reach " + node)
                        + ", but the opposite direction works.";
            case LINK_DOWN -> link + " is down.";
            case PACKET_LOSS -> link + " loses up to " + max + " % of its heartbeats.";
            case MTU_BLACK_HOLE -> link + " delivers small packets but drops large ones. Its MTU is now " + max + ".";
            case HIGH_LATENCY -> link + " has a round-trip time of up to " + max + " ms.";
            case RELAYED ->
                "Traffic" + between + " is relayed through "
                        + diagnosis.list(values.stream().map(Long::intValue).collect(Collectors.toSet())) + ".";
            default -> throw new IllegalArgumentException(category.kind() + " is not a symptom of a path");
        };
    }
}
