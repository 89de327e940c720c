package carousel.service.sam.internal.singleton.placement;

import java.util.Map;
import java.util.Set;

final class TestReports {
    private TestReports() {}

    /** Returns a report with the fields that a node of 0.8.0 sends, and the host id 0. */
    static PlacementReport of(
            long highestToken,
            boolean isLeaving,
            Map<String, PlacementReport.Entry> entries,
            Set<PlacementReport.Claim> acknowledged,
            PlacementReport.Modes modes,
            Map<String, Progress> progress,
            Map<String, Resources> resources) {
        return new PlacementReport(
                highestToken,
                isLeaving,
                entries,
                acknowledged,
                modes,
                progress,
                resources,
                0,
                Shutdown.NONE,
                null,
                Set.of());
    }
}
