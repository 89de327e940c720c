package carousel.launcher.demo;

import java.util.List;

/**
 * One row of {@code carousel:links}.
 *
 * @param peer the name of the other node
 * @param number the link number
 * @param connected whether the link is up
 * @param latencyMillis the round-trip time
 */
record LinkSummary(String peer, String number, boolean connected, double latencyMillis) {
    private static final double MICROS_PER_MILLI = 1_000;

    /** Parses the links from node {@code self} to other nodes. Columns are identified by their titles. */
    static List<LinkSummary> of(List<String> lines, String self) {
        if (lines.isEmpty()) {
            return List.of();
        }
        List<String> titles = List.of(lines.get(0).strip().split("\\s{2,}"));
        return lines.stream()
                .skip(1)
                .map(line -> List.of(line.strip().split("\\s{2,}")))
                .filter(cells -> cells.size() == titles.size())
                .filter(cells -> !cells.get(titles.indexOf("NAME")).equals(self))
                .map(cells -> new LinkSummary(
                        cells.get(titles.indexOf("NAME")),
                        cells.get(titles.indexOf("LINK")),
                        cells.get(titles.indexOf("STATE")).equals("connected"),
                        Double.parseDouble(cells.get(titles.indexOf("LATENCY_US"))) / MICROS_PER_MILLI))
                .toList();
    }
}
