package carousel.itest.doubles;

import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maintenance.MaintenanceState;
import java.util.List;
import java.util.TreeMap;

/** Queries a source of problems as the engine's sample does. */
public final class Reports {
    private Reports() {}

    /** Blocks for the problems of the source's own node. */
    public static List<Problem> problemsOf(ServiceReport.Source source) {
        return of(source).own();
    }

    /** Returns the report of a periodic sample. */
    public static ServiceReport of(ServiceReport.Source source) {
        return source.report(new ServiceReport.Query(1, NodeNames.NONE, new TreeMap<>(), MaintenanceState.NONE, false))
                .join();
    }
}
