package carousel.service.notify.internal;

import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.internal.diagnosis.Finding;
import carousel.api.totem.NodeFault;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Converts a series of diagnoses to events. A fault is reported when two consecutive diagnoses have it, and cleared
 * when two consecutive ones do not, so that a ring change causes no noise. Each eviction is reported once. Not
 * thread-safe.
 */
final class FaultTracker {
    /** The identity of a fault. It omits the evidence, which changes while the fault lasts. */
    private record Key(Finding.Kind kind, int nodeId, List<Integer> singlePeer, int linkNumber) {
        static Key of(Finding finding) {
            List<Integer> peers = finding.peerNodeIds();
            return new Key(
                    finding.kind(), finding.nodeId(), peers.size() == 1 ? peers : List.of(), finding.linkNumber());
        }
    }

    private final LocalNode local;
    private final Map<Key, Finding> reported = new LinkedHashMap<>();
    private Set<Key> previous = Set.of();
    private long lastFaultNumber;
    private boolean isFirst = true;

    FaultTracker(LocalNode local) {
        this.local = local;
    }

    List<ClusterEvent> update(Diagnosis diagnosis) {
        List<ClusterEvent> events = evictions(diagnosis);
        Map<Key, Finding> current = new LinkedHashMap<>();
        diagnosis.findings().stream()
                .filter(finding -> finding.kind().isFault())
                .forEach(finding -> current.put(Key.of(finding), finding));
        for (Key key : List.copyOf(reported.keySet())) {
            if (!current.containsKey(key) && !previous.contains(key)) {
                events.add(new ClusterEvent.Fault(local, Objects.requireNonNull(reported.remove(key)), true));
            }
        }
        current.forEach((key, finding) -> {
            if (previous.contains(key) && reported.putIfAbsent(key, finding) == null) {
                events.add(new ClusterEvent.Fault(local, finding, false));
            }
        });
        previous = new HashSet<>(current.keySet());
        return events;
    }

    /**
     * Returns an event for each new eviction of a node. Evictions in the first diagnosis are skipped, because they
     * happened before the notifier started.
     */
    private List<ClusterEvent> evictions(Diagnosis diagnosis) {
        List<ClusterEvent> events = new ArrayList<>();
        for (NodeFault fault : diagnosis.failover().recentFaults()) {
            boolean isEviction = fault.kind() == NodeFault.Kind.UNRESPONSIVE || fault.kind() == NodeFault.Kind.ISOLATED;
            if (isEviction && fault.number() > lastFaultNumber && !isFirst) {
                Finding finding =
                        new Finding(Finding.Kind.EVICTED, fault.nodeId(), List.of(), Finding.NO_LINK, fault.evidence());
                events.add(new ClusterEvent.Fault(local, finding, false));
            }
            lastFaultNumber = Math.max(lastFaultNumber, fault.number());
        }
        isFirst = false;
        return events;
    }
}
