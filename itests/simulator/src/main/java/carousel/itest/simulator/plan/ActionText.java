package carousel.itest.simulator.plan;

import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats values as they are written in a scenario file. */
final class ActionText {
    private ActionText() {}

    static String name(int node) {
        return Integer.toUnsignedString(node);
    }

    static String names(Collection<Integer> nodes) {
        return nodes.stream().map(ActionText::name).collect(Collectors.joining(" "));
    }

    static String path(int from, int to) {
        return (from == Action.ANY ? "" : " from " + name(from)) + (to == Action.ANY ? "" : " to " + name(to));
    }

    static String millis(long nanos) {
        return String.format(Locale.ROOT, "%.3f", nanos / 1e6).replaceAll("\\.?0+$", "");
    }

    static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.3f", millis / 1e3);
    }
}
