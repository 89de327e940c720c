package carousel.api.internal.diagnosis;

import carousel.api.internal.NodeNames;
import carousel.api.knet.ConnectivityView;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.api.node.Node;
import carousel.api.totem.Departure;
import carousel.api.totem.FailoverStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot of what one node knows about the health of the cluster. It needs neither a ring nor quorum. Immutable; no
 * method blocks.
 *
 * @param localNodeId the node that took the snapshot
 * @param nodeNames the names of the configured nodes, by id
 * @param members the members of the local node's ring
 * @param connectivity the latest reports of the local node and its peers; empty if the transport is not knet
 * @param failover the state of the failure detector
 */
public record Diagnosis(
        int localNodeId,
        Map<Integer, String> nodeNames,
        List<Integer> members,
        ConnectivityView connectivity,
        FailoverStatus failover) {
    /**
     * A connectivity report expires after three reporting intervals. The interval is 5 s or 0.5 s per node, whichever
     * is longer.
     */
    private static final long MIN_REPORT_LIFETIME_MILLIS = 15_000;

    private static final long REPORT_LIFETIME_PER_NODE_MILLIS = 1500;

    /** The kinds of problems that cause many others, and are therefore listed first. */
    private static final List<String> CAUSES = List.of("address_lost", "duplicate_node");

    /** Copies the collections. */
    public Diagnosis {
        nodeNames = Map.copyOf(nodeNames);
        members = List.copyOf(members);
    }

    /** Takes a snapshot of a node. Callable from any thread. The future fails if the node has stopped. */
    public static CompletableFuture<Diagnosis> of(Node node) {
        CompletableFuture<ConnectivityView> connectivity = node.connectivity();
        CompletableFuture<FailoverStatus> failover = node.failoverStatus();
        return node.status()
                .thenCompose(status -> connectivity.thenCombine(
                        failover,
                        (view, state) -> new Diagnosis(
                                status.nodeId(),
                                status.nodeNames(),
                                status.ring().members(),
                                view,
                                state)));
    }

    /** Returns the connectivity reports, except those that have expired or come from a peer that is now silent. */
    public List<NodeReport> currentReports() {
        long lifetimeMillis = Math.max(MIN_REPORT_LIFETIME_MILLIS, REPORT_LIFETIME_PER_NODE_MILLIS * nodeNames.size());
        Set<Integer> silent = connectivity.reports().stream()
                .filter(report -> report.nodeId() == localNodeId)
                .flatMap(report -> report.peers().stream())
                .filter(Diagnosis::isSilent)
                .map(PeerReport::nodeId)
                .collect(Collectors.toSet());
        return connectivity.reports().stream()
                .filter(report -> report.ageMillis() <= lifetimeMillis && !silent.contains(report.nodeId()))
                .toList();
    }

    private static boolean isSilent(PeerReport peer) {
        return peer.route() == Route.NONE
                && peer.links().stream().noneMatch(link -> link.state() == PathState.RECEIVE_ONLY);
    }

    /** Analyses the snapshot and returns the findings, the most urgent first. A healthy cluster has no faults. */
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>(new PathAnalysis(this).findings());
        findings.addAll(new NodeAnalysis(this).findings(findings));
        findings.sort(Comparator.comparing(Finding::kind)
                .thenComparing(Finding::nodeId, Integer::compareUnsigned)
                .thenComparingInt(Finding::linkNumber));
        return List.copyOf(findings);
    }

    /** Returns the findings as problems, together with those of the services, the most urgent first. */
    public List<Problem> problems(List<Problem> serviceProblems) {
        return Stream.concat(
                        findings().stream().map(finding -> problemOf(finding, serviceProblems)),
                        serviceProblems.stream())
                .sorted(Comparator.comparing(Problem::severity)
                        .thenComparing(problem -> !CAUSES.contains(problem.kind())))
                .toList();
    }

    private static Problem problemOf(Finding finding, List<Problem> serviceProblems) {
        Finding.Kind kind = finding.kind();
        return new Problem(
                kind.isFault() ? Problem.Severity.WARNING : Problem.Severity.NOTE,
                kind.label(),
                finding.linkNumber() == Finding.NO_LINK ? "" : "link " + finding.linkNumber(),
                List.of(finding.nodeId()),
                finding.message(),
                adviceFor(finding, serviceProblems));
    }

    /** A link without its transport or encryption looks like a broken network, but has a known cause. */
    private static String adviceFor(Finding finding, List<Problem> serviceProblems) {
        Finding.Kind kind = finding.kind();
        boolean isLinkSilent = kind == Finding.Kind.UNREACHABLE || kind == Finding.Kind.LINK_DOWN;
        boolean lacksProvider = serviceProblems.stream()
                .anyMatch(problem -> problem.kind().equals("provider_missing")
                        && !problem.subject().startsWith("compression"));
        return isLinkSilent && lacksProvider
                ? "Restore the missing provider first, because its links carry no packets."
                : kind.advice();
    }

    /**
     * Returns whether a node is absent because it announced its exit, and not because of a quarantine. The local node
     * knows this only if both were in one ring at that time.
     */
    public boolean hasStoppedCleanly(int nodeId) {
        boolean wasAnnounced = failover.recentDepartures().stream()
                .filter(departure -> departure.nodeId() == nodeId)
                .reduce((earlier, later) -> later)
                .filter(Departure::announced)
                .isPresent();
        return wasAnnounced
                && !members.contains(nodeId)
                && failover.quarantined().stream().noneMatch(node -> node.nodeId() == nodeId);
    }

    /** Returns "db3 (id 3)". */
    String describe(int nodeId) {
        return new NodeNames(nodeNames).describe(nodeId);
    }

    /** Returns "db1, db2". */
    String list(Collection<Integer> nodeIds) {
        return new NodeNames(nodeNames).list(nodeIds);
    }
}
