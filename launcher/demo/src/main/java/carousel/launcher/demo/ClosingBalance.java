package carousel.launcher.demo;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The demo's final check, after the simulated bank customers have stopped: whether all running nodes have applied every
 * operation that was submitted on any of them.
 *
 * @param settled whether there is nothing left to wait for
 * @param text the result to display
 */
record ClosingBalance(boolean settled, String text) {
    static ClosingBalance of(List<DemoNodeState> reports) {
        List<DemoNodeState> running =
                reports.stream().filter(report -> !report.isDown()).toList();
        if (running.isEmpty()) {
            return new ClosingBalance(true, "no node is running");
        }
        long rings = running.stream().map(DemoNodeState::ring).distinct().count();
        if (rings > 1) {
            return unsettled("the cluster is in " + rings + " partitions; their copies of the account merge"
                    + " when they reconnect");
        }
        List<String> waiting = running.stream()
                .filter(report -> !report.isSynchronised() || report.hasPendingOperations())
                .map(report -> report.name() + " (" + report.savings().getOrDefault("pending", "?") + ")")
                .toList();
        if (!waiting.isEmpty()) {
            return unsettled("operations are still pending on " + String.join(", ", waiting));
        }
        List<String> states = running.stream()
                .map(report -> report.operations() + " operations, balance "
                        + report.savings().getOrDefault("balance", "?"))
                .distinct()
                .toList();
        if (states.size() > 1) {
            return unsettled("DIFFERENT at the end: " + states);
        }
        String names = running.stream().map(DemoNodeState::name).collect(Collectors.joining(", "));
        return new ClosingBalance(true, "nothing lost: every operation was applied on " + names + ": " + states.get(0));
    }

    private static ClosingBalance unsettled(String text) {
        return new ClosingBalance(false, text);
    }
}
