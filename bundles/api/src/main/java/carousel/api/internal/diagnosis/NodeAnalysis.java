package carousel.api.internal.diagnosis;

import carousel.api.internal.diagnosis.Finding.Kind;
import carousel.api.knet.NodeReport;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.NodeFault;
import carousel.api.totem.QuarantinedNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Produces the findings that are about a node itself rather than its paths. */
final class NodeAnalysis {
    /** Scheduling pauses and evictions are reported for this long after they happen. */
    private static final long HISTORY_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /** The path faults that keep a node out of the ring. */
    private static final Set<Kind> SEPARATING = Set.of(Kind.KEY_MISMATCH, Kind.UNREACHABLE, Kind.ONE_WAY);

    private record Configuration(long version, int digest) {}

    private final Diagnosis diagnosis;
    private final List<Finding> findings = new ArrayList<>();

    NodeAnalysis(Diagnosis diagnosis) {
        this.diagnosis = diagnosis;
    }

    List<Finding> findings(List<Finding> pathFindings) {
        diagnosis.failover().quarantined().forEach(this::addQuarantine);
        addMissingNodes(pathFindings);
        addConfigurationMismatches();
        diagnosis.currentReports().forEach(this::addPause);
        addEvictions();
        addMixedRing();
        return findings;
    }

    private void add(Kind kind, int nodeId, String predicate) {
        String message = diagnosis.describe(nodeId) + " " + predicate;
        findings.add(new Finding(kind, nodeId, List.of(), Finding.NO_LINK, message));
    }

    private void addQuarantine(QuarantinedNode node) {
        String reason = switch (node.reason()) {
            case FLAPPING -> "it repeatedly lost contact with the ring";
            case SLOW -> "its links are slow or lose many packets";
            case LOSES_MESSAGES -> "messages to or from it are lost, although its links pass probes";
        };
        String end = node.reason() == QuarantinedNode.Reason.LOSES_MESSAGES
                ? "Check firewalls and offload settings on its paths. It tries to rejoin in "
                : "It rejoins after its links have been healthy for another ";
        add(
                Kind.QUARANTINED,
                node.nodeId(),
                "is quarantined because " + reason + ". " + end + (node.remainingMillis() + 999) / 1000 + " s.");
    }

    private void addMissingNodes(List<Finding> pathFindings) {
        Set<Integer> explained = new HashSet<>(diagnosis.members());
        explained.add(diagnosis.localNodeId());
        for (QuarantinedNode node : diagnosis.failover().quarantined()) {
            if (node.nodeId() == diagnosis.localNodeId()) {
                return; // This node is quarantined, which explains why all others are missing from its ring.
            }
            explained.add(node.nodeId());
        }
        for (Finding finding : pathFindings) {
            if (SEPARATING.contains(finding.kind())) {
                explained.add(finding.nodeId());
                explained.addAll(finding.peerNodeIds());
            }
        }
        diagnosis.nodeNames().keySet().stream()
                .filter(id -> !explained.contains(id))
                .forEach(id -> add(
                        Kind.MISSING,
                        id,
                        diagnosis.hasStoppedCleanly(id)
                                ? "stopped cleanly, and has not rejoined the ring."
                                : "is configured but is not in this node's ring."));
    }

    /**
     * Reports each node whose configuration differs from the most common one. In a tie, the local one counts as
     * correct.
     */
    private void addConfigurationMismatches() {
        Map<Configuration, List<Integer>> groups = new LinkedHashMap<>();
        for (NodeReport report : diagnosis.currentReports()) {
            groups.computeIfAbsent(
                            new Configuration(report.configVersion(), report.configDigest()), key -> new ArrayList<>())
                    .add(report.nodeId());
        }
        groups.entrySet().stream()
                .max(Comparator.comparingInt(group -> group.getValue().size()))
                .ifPresent(usual -> groups.forEach((configuration, nodeIds) -> {
                    if (!configuration.equals(usual.getKey())) {
                        nodeIds.forEach(id -> addMismatch(id, configuration, usual.getKey(), usual.getValue()));
                    }
                }));
    }

    private void addMismatch(int nodeId, Configuration own, Configuration usual, List<Integer> others) {
        String versions = own.version() == usual.version()
                ? ""
                : " (config_version " + Long.toUnsignedString(own.version()) + " instead of "
                        + Long.toUnsignedString(usual.version()) + ")";
        add(
                Kind.CONFIGURATION_MISMATCH,
                nodeId,
                "has a different configuration than " + diagnosis.list(others) + versions + ".");
    }

    private void addPause(NodeReport report) {
        long ageMillis = report.lastPauseAgeMillis();
        if (report.pauseCount() > 0 && ageMillis < HISTORY_MILLIS) {
            add(
                    Kind.SCHEDULING_PAUSE,
                    report.nodeId(),
                    "was not scheduled for " + report.lastPauseMillis() + " ms, " + ageMillis / 1000
                            + " s ago. Pauses since it started: " + report.pauseCount() + ".");
        }
    }

    private void addEvictions() {
        Map<Integer, NodeFault> latest = new HashMap<>();
        for (NodeFault fault : diagnosis.failover().recentFaults()) {
            boolean isEviction = fault.kind() == NodeFault.Kind.UNRESPONSIVE || fault.kind() == NodeFault.Kind.ISOLATED;
            if (isEviction && fault.ageMillis() < HISTORY_MILLIS) {
                latest.put(fault.nodeId(), fault);
            }
        }
        latest.forEach((id, fault) -> findings.add(new Finding(
                Kind.EVICTED,
                id,
                List.of(),
                Finding.NO_LINK,
                fault.ageMillis() / 1000 + " s ago: " + withName(fault))));
    }

    /** Returns the evidence with the node's name. The failure detector knows only ids. */
    private String withName(NodeFault fault) {
        String subject = "Node " + Integer.toUnsignedString(fault.nodeId()) + " ";
        return fault.evidence().startsWith(subject)
                ? diagnosis.describe(fault.nodeId()) + " " + fault.evidence().substring(subject.length())
                : fault.evidence();
    }

    private void addMixedRing() {
        FailoverStatus failover = diagnosis.failover();
        if (failover.mode() == FailoverStatus.Mode.MIXED
                && !failover.legacyMembers().isEmpty()) {
            findings.add(new Finding(
                    Kind.MIXED_RING,
                    diagnosis.localNodeId(),
                    List.of(),
                    Finding.NO_LINK,
                    "Failover uses Corosync's timing, because fast failover is not available on "
                            + diagnosis.list(failover.legacyMembers()) + "."));
        }
    }
}
