package carousel.console.internal.incident;

import carousel.api.node.RingDatagram;
import carousel.console.internal.incident.RingChange.Row;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Draws a membership change as an SVG sequence chart: a vertical line for each node, a row for each datagram, and an
 * arrow to each receiver.
 */
final class SequenceChart {
    private static final int MAX_ROWS = 400;
    private static final int MAX_NOTE_CHARACTERS = 70;
    private static final int CHARACTER_WIDTH = 7;
    private static final int MIN_LEFT_MARGIN = 150;
    private static final int MIN_LANE_WIDTH = 260;
    private static final int LABEL_GAP = 16;
    private static final int TOP_MARGIN = 112;
    private static final int ROW_HEIGHT = 24;
    private static final String TEXT_COLOUR = "#1c2733";
    private static final String MUTED_COLOUR = "#5b6b7d";

    private final StringBuilder svg = new StringBuilder();
    private final List<Integer> lanes;
    private final int halfLabelWidth;
    private final int laneWidth;
    private final int leftMargin;

    private SequenceChart(List<Integer> lanes, int longestName) {
        this.lanes = lanes;
        halfLabelWidth = halfWidth(longestName);
        laneWidth = Math.max(MIN_LANE_WIDTH, 2 * halfLabelWidth + LABEL_GAP);
        leftMargin = Math.max(MIN_LEFT_MARGIN, halfLabelWidth + LABEL_GAP);
    }

    private static int halfWidth(int characters) {
        return characters * CHARACTER_WIDTH / 2 + 14;
    }

    private static String nameOf(int node, Map<Integer, String> names) {
        return names.getOrDefault(node, "node " + node);
    }

    static String draw(RingChange change, Map<Integer, String> names) {
        List<Integer> lanes = change.rows().stream()
                .flatMap(row -> Stream.concat(Stream.of(row.node()), destinations(row).stream()))
                .distinct()
                .sorted()
                .toList();
        int longestName = lanes.stream()
                .mapToInt(node -> nameOf(node, names).length())
                .max()
                .orElse(0);
        return new SequenceChart(lanes, longestName).picture(change, names);
    }

    private static Set<Integer> destinations(Row row) {
        return row.target() == 0 || row.target() == row.node() ? row.receivers() : Set.of(row.target());
    }

    private String picture(RingChange change, Map<Integer, String> names) {
        int shown = Math.min(MAX_ROWS, change.rows().size());
        int width = leftMargin + laneWidth * Math.max(2, lanes.size() - 1) + Math.max(110, halfLabelWidth + LABEL_GAP);
        int bottom = TOP_MARGIN + ROW_HEIGHT * shown;
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %1$d %2$d' width='%1$d' height='%2$d'"
                        + " font-family='sans-serif' font-size='11'>",
                width, bottom + ROW_HEIGHT);
        add("<rect width='100%%' height='100%%' fill='#fff'/>");
        add("<text x='16' y='24' font-size='14' font-weight='bold' fill='%s'>%s</text>", TEXT_COLOUR, change.title());
        text(
                16,
                44,
                "start",
                MUTED_COLOUR,
                "Times are relative to the first join message. Dashed: sent, but not recorded as received.");
        for (int node : lanes) {
            String name = nameOf(node, names);
            int half = halfWidth(name.length());
            add("<path d='M%d 84V%d' stroke='#c5ced8' stroke-width='1.5'/>", x(node), bottom);
            add("<rect x='%d' y='60' width='%d' height='24' rx='6' fill='%s'/>", x(node) - half, 2 * half, TEXT_COLOUR);
            text(x(node), 76, "middle", "#fff", name);
        }
        for (int i = 0; i < shown; i++) {
            Row row = change.rows().get(i);
            int y = TOP_MARGIN + i * ROW_HEIGHT;
            text(
                    100,
                    y + 2,
                    "end",
                    MUTED_COLOUR,
                    String.format(Locale.ROOT, "%+.1f ms", (row.epochMicros() - change.epochMicros()) / 1000.0));
            if (row.kind() == null) {
                note(row, y, width);
            } else {
                datagram(row, y, colour(row.kind()));
            }
        }
        if (shown < change.rows().size()) {
            text(16, bottom + 12, "start", MUTED_COLOUR, (change.rows().size() - shown) + " more rows are omitted.");
        }
        return svg + "</svg>\n";
    }

    private void note(Row row, int y, int pictureWidth) {
        String label = row.text().length() > MAX_NOTE_CHARACTERS
                ? row.text().substring(0, MAX_NOTE_CHARACTERS) + "\u2026"
                : row.text();
        int half = label.length() * (CHARACTER_WIDTH - 1) / 2 + 12;
        int middle = Math.max(MIN_LEFT_MARGIN - 40 + half, Math.min(x(row.node()), pictureWidth - 8 - half));
        add(
                "<rect x='%d' y='%d' width='%d' height='18' rx='8' fill='#fff7d6' stroke='#d9b94a'/>",
                middle - half, y - 12, 2 * half);
        text(middle, y + 1, "middle", "#6b5510", label);
    }

    private void datagram(Row row, int y, String colour) {
        int from = x(row.node());
        for (int node : destinations(row)) {
            String dashes = row.receivers().contains(node) ? "none" : "5 4";
            add(
                    "<path d='M%d %dH%d' stroke='%s' stroke-width='1.3' stroke-dasharray='%s'/>",
                    from, y, x(node), colour, dashes);
            add("<path d='M%d %dl%d -4v8z' fill='%s'/>", x(node), y, x(node) > from ? -9 : 9, colour);
        }
        add("<circle cx='%d' cy='%d' r='3' fill='%s'/>", from, y, colour);
        boolean right = from == leftMargin || destinations(row).stream().anyMatch(node -> x(node) > from);
        text(
                from + (right ? 8 : -8),
                y - 5,
                right ? "start" : "end",
                colour,
                row.text() + (row.times() > 1 ? " (" + row.times() + "\u00d7)" : ""));
    }

    private static String colour(RingDatagram.Kind kind) {
        return switch (kind) {
            case TOKEN -> "#52677f";
            case RECOVERY -> "#7a6000";
            case MERGE_DETECT -> "#0e7485";
            case JOIN -> "#b45309";
            case COMMIT -> "#7a3fb0";
        };
    }

    private int x(int node) {
        return leftMargin + laneWidth * lanes.indexOf(node);
    }

    private void text(int x, int y, String anchor, String colour, String label) {
        String escaped = label.replaceAll("\\p{C}", "?")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;");
        add("<text x='%d' y='%d' text-anchor='%s' fill='%s'>%s</text>", x, y, anchor, colour, escaped);
    }

    @SuppressWarnings("AnnotateFormatMethod") // that annotation would add a dependency
    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
