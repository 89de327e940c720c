package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.diagnosis.Diagnosis;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class DiagnosisCollectorTest {
    private static Map<Labels, Double> gauge(FixedNode node, String name) {
        return DiagnosisCollector.collect(Diagnosis.of(node).join()).stream()
                .filter(snapshot -> snapshot.getMetadata().getName().equals(name))
                .flatMap(snapshot -> ((GaugeSnapshot) snapshot).getDataPoints().stream())
                .collect(Collectors.toMap(GaugeDataPointSnapshot::getLabels, GaugeDataPointSnapshot::getValue));
    }

    @Test
    void namesTheFaultyLinkAndExportsItsLoss() {
        FixedNode node = FixedNode.withLossyLink();
        assertEquals(
                Map.of(Labels.of("kind", "packet_loss", "node", "1", "peer", "2", "link", "0"), 1.0),
                gauge(node, "carousel_fault"));
        assertEquals(Map.of(Labels.of("node", "2", "link", "0"), 0.25), gauge(node, "carousel_link_loss_ratio"));
    }

    @Test
    void exportsNoFaultForAHealthyNode() {
        FixedNode node = new FixedNode();
        assertEquals(Map.of(), gauge(node, "carousel_fault"));
    }
}
