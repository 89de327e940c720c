package carousel.itest.simulator.command;

import carousel.itest.simulator.failover.Probe;
import carousel.itest.simulator.plan.FaultShape;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs the standard faults and prints a row for each, with the worst figures of all seeds. */
final class FaultTable {
    private static final String ROW = "| %-11s | %-36s | %-36s | %-32s | %s |%n";

    /** Runs the standard scenario of a fault. */
    interface Runner {
        Outcome run(FaultShape shape, long seed, List<Integer> daemons);
    }

    /** Receives the first run of a table cell that violated a property. */
    interface ViolationListener {
        void violated(Outcome outcome, FaultShape shape, List<Integer> daemons);
    }

    private final Runner runner;
    private final List<Long> seeds;
    private final List<Integer> daemons;
    private final List<Integer> allNodes;
    private final ViolationListener violations;

    FaultTable(Runner runner, List<Long> seeds, int nodeCount, List<Integer> daemons, ViolationListener violations) {
        this.runner = runner;
        this.seeds = seeds;
        this.daemons = daemons;
        this.violations = violations;
        allNodes = IntStream.rangeClosed(1, nodeCount).boxed().toList();
    }

    /**
     * Prints the table. The requirements apply only to rings without daemons.
     *
     * @param withBaseline whether to run every fault with Corosync's timing too, and not only those that need it
     * @param isTolerant whether the runner uses tolerant times, whose limits are relative to Corosync's timing
     * @return whether all properties held and all requirements were met
     */
    boolean print(PrintWriter out, List<FaultShape> shapes, boolean withBaseline, boolean isTolerant) {
        out.printf(ROW, "Fault", "Corosync's timing", daemons.isEmpty() ? "Carousel" : "Mixed", "Required", "Result");
        out.println("|---|---|---|---|---|");
        boolean passed = true;
        for (FaultShape shape : shapes) {
            List<Outcome> baseline = withBaseline || shape.comparesLatency() ? run(shape, allNodes) : List.of();
            List<Outcome> outcomes = run(shape, daemons);
            String problem = problem(shape, outcomes, baseline, isTolerant);
            String requirement = isTolerant ? shape.tolerantRequirement() : shape.requirement();
            passed &= problem == null;
            out.printf(
                    ROW,
                    shape,
                    cell(shape, baseline),
                    cell(shape, outcomes),
                    daemons.isEmpty() ? requirement : "",
                    problem == null ? "ok" : problem);
            out.flush();
        }
        return passed;
    }

    private List<Outcome> run(FaultShape shape, List<Integer> daemonNodes) {
        List<Outcome> outcomes = seeds.parallelStream()
                .map(seed -> runner.run(shape, seed, daemonNodes))
                .toList();
        outcomes.stream()
                .filter(outcome -> outcome.violation() != null)
                .findFirst()
                .ifPresent(outcome -> violations.violated(outcome, shape, daemonNodes));
        return outcomes;
    }

    private @Nullable String problem(
            FaultShape shape, List<Outcome> outcomes, List<Outcome> baseline, boolean isTolerant) {
        for (int i = 0; i < outcomes.size(); i++) {
            Outcome outcome = outcomes.get(i);
            if (outcome.violation() != null
                    || (!baseline.isEmpty() && baseline.get(i).violation() != null)) {
                return "VIOLATION, seed " + outcome.seed();
            }
            double corosyncP99Millis =
                    baseline.isEmpty() ? 0 : result(baseline.get(i)).p99Millis();
            boolean isMet = isTolerant
                    ? shape.isTolerable(
                            result(outcome),
                            result(baseline.get(i)),
                            outcome.experiment().settings())
                    : shape.isMetBy(result(outcome), corosyncP99Millis);
            if (daemons.isEmpty() && !isMet) {
                return "MISSED, seed " + outcome.seed();
            }
        }
        return null;
    }

    private static Probe.Result result(Outcome outcome) {
        return outcome.experiment().measurement().orElseThrow();
    }

    private static String cell(FaultShape shape, List<Outcome> outcomes) {
        return outcomes.stream()
                .filter(outcome -> outcome.violation() == null)
                .map(FaultTable::result)
                .reduce(Probe.Result::worst)
                .map(result -> describe(shape, result))
                .orElse("");
    }

    private static String describe(FaultShape shape, Probe.Result result) {
        String time = shape.comparesLatency()
                ? String.format(Locale.ROOT, "p99 %.0f ms", result.p99Millis())
                : String.format(
                        Locale.ROOT, "%.1f s, %.0f %%", result.longestGapMillis() / 1e3, 100 * result.stalledShare());
        return time + ", changes " + result.ringChanges() + ", members " + result.members();
    }
}
