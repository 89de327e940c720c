package carousel.launcher.demo;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Whether the nodes agree. Their balances and order digests are compared at the latest checkpoint that all have
 * reached.
 *
 * @param verdict the result
 * @param text the result to display
 */
record Comparison(Verdict verdict, String text) {
    enum Verdict {
        EQUAL,
        DIFFERENT,
        WAITING
    }

    /** The number of digest digits shown: enough to compare by eye, and short enough for an 80-column line. */
    private static final int SHOWN_DIGITS = 8;

    static Comparison of(List<DemoNodeState> reports) {
        List<DemoNodeState> running =
                reports.stream().filter(report -> !report.isDown()).toList();
        if (running.isEmpty()) {
            return waiting("no node is running");
        }
        String names = running.stream().map(DemoNodeState::name).collect(Collectors.joining(", "));
        long rings = running.stream().map(DemoNodeState::ring).distinct().count();
        if (rings > 1) {
            return waiting("the cluster is in " + rings + " partitions: each keeps working, and they merge"
                    + " when they reconnect");
        }
        if (!running.stream().allMatch(DemoNodeState::isSynchronised)) {
            return waiting("the nodes are synchronising their state");
        }
        TreeMap<Long, String> common = running.get(0).checkpoints();
        for (DemoNodeState report : running) {
            common.keySet().retainAll(report.checkpoints().keySet());
        }
        if (common.isEmpty()) {
            return waiting("no common checkpoint to compare yet");
        }
        long operations = common.lastKey();
        List<String> states = running.stream()
                .map(report -> report.checkpoints().getOrDefault(operations, "?"))
                .distinct()
                .toList();
        if (states.size() > 1) {
            return new Comparison(
                    Verdict.DIFFERENT, "DIFFERENT after " + operations + " operations on " + names + ": " + states);
        }
        String[] parts = states.get(0).split(":", 2);
        return new Comparison(
                Verdict.EQUAL,
                "equal on " + names + ": " + operations + " operations, balance " + parts[0] + ", order "
                        + parts[1].substring(0, Math.min(SHOWN_DIGITS, parts[1].length())));
    }

    /**
     * Reports a difference only if the previous comparison also found one. Nodes are polled separately, so a merge
     * between two polls can cause a transient difference.
     */
    Comparison confirmedBy(Comparison before) {
        return verdict == Verdict.DIFFERENT && before.verdict != Verdict.DIFFERENT
                ? waiting("comparing the nodes again")
                : this;
    }

    /** Returns the result to show before any node has reported. */
    static Comparison none() {
        return waiting("nothing to compare yet");
    }

    private static Comparison waiting(String text) {
        return new Comparison(Verdict.WAITING, text);
    }
}
