package carousel.service.notify.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.knet.ConnectivityView;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.NodeFault;
import carousel.api.totem.QuarantinedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FaultTrackerTest {
    private final FaultTracker tracker = new FaultTracker(new LocalNode("one", 1));
    private final List<NodeFault> faults = new ArrayList<>();

    /** Returns the state, kind and node of each event. Node 2 is quarantined if the time is positive. */
    private List<String> update(long quarantineMillis) {
        List<QuarantinedNode> quarantined = quarantineMillis > 0
                ? List.of(new QuarantinedNode(2, QuarantinedNode.Reason.SLOW, quarantineMillis))
                : List.of();
        FailoverStatus status =
                new FailoverStatus(FailoverStatus.Mode.FAST, 3000, List.of(), quarantined, faults, Map.of(), 0);
        return tracker.update(new Diagnosis(1, Map.of(), List.of(1), ConnectivityView.NONE, status)).stream()
                .map(ClusterEvent::fields)
                .map(fields -> fields.get("state") + " " + fields.get("kind") + " " + fields.get("node"))
                .toList();
    }

    @Test
    void reportsALastingFaultOnceAlthoughItsEvidenceChanges() {
        assertEquals(List.of(), update(9000));
        assertEquals(List.of("detected quarantined 2"), update(7000));
        assertEquals(List.of(), update(5000));
        assertEquals(List.of(), update(0));
        assertEquals(List.of("cleared quarantined 2"), update(0));
        assertEquals(List.of(), update(0));
    }

    @Test
    void ignoresAFaultThatOnlyOneDiagnosisHas() {
        for (long quarantineMillis : List.of(0L, 1L, 0L, 1L, 0L, 0L)) {
            assertEquals(List.of(), update(quarantineMillis));
        }
    }

    @Test
    void reportsEachNewEvictionOnce() {
        faults.add(new NodeFault(1, 3, NodeFault.Kind.UNRESPONSIVE, "Before the start.", 0));
        assertEquals(List.of(), update(0));
        faults.add(new NodeFault(2, 1, NodeFault.Kind.RELEASED, "Not an eviction.", 0));
        faults.add(new NodeFault(3, 4, NodeFault.Kind.UNRESPONSIVE, "Silent.", 0));
        assertEquals(List.of("detected evicted 4"), update(0));
        assertEquals(List.of(), update(0));
    }
}
