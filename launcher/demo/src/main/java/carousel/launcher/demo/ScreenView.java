package carousel.launcher.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;
import org.jline.utils.Display;

/**
 * Draws the demo on a terminal of at least 80 by 24 characters: a block for each node, and the comparison result. Only
 * changes are redrawn.
 */
final class ScreenView implements DemoView {
    private static final AttributedStyle GOOD = AttributedStyle.BOLD.foreground(AttributedStyle.GREEN);
    private static final AttributedStyle BAD = AttributedStyle.BOLD.foreground(AttributedStyle.RED);
    private static final AttributedStyle BUSY = AttributedStyle.BOLD.foreground(AttributedStyle.YELLOW);
    private static final AttributedStyle QUIET = AttributedStyle.DEFAULT.faint();
    private static final String INDENT = "   ";

    /** The size that is assumed if the terminal reports none, as on a serial line. */
    private static final int DEFAULT_WIDTH = 80;

    private static final int DEFAULT_HEIGHT = 24;

    private final Terminal terminal;
    private final Display display;
    private final String running;
    private final String gone;
    private String event = "customers deposit and withdraw on every node";

    ScreenView(Terminal terminal) {
        this.terminal = terminal;
        this.display = new Display(terminal, true);
        boolean dots = terminal.encoding().newEncoder().canEncode('●');
        this.running = dots ? "● " : "* ";
        this.gone = dots ? "○ " : "- ";
    }

    @Override
    public void show(List<DemoNodeState> reports, Comparison comparison) {
        Size size = terminal.getSize(); // Query the size only once, because each call runs stty.
        int width = size.getColumns() > 0 ? size.getColumns() : DEFAULT_WIDTH;
        int height = size.getRows() > 0 ? size.getRows() : DEFAULT_HEIGHT;
        List<AttributedString> lines = new ArrayList<>();
        lines.add(line("Carousel: one savings account on three nodes", AttributedStyle.BOLD));
        lines.add(AttributedString.EMPTY);
        for (DemoNodeState report : reports) {
            block(lines, report);
        }
        AttributedStyle style = switch (comparison.verdict()) {
            case EQUAL -> GOOD;
            case DIFFERENT -> BAD;
            case WAITING -> BUSY;
        };
        lines.add(line(comparison.text(), style));
        lines.add(line(event, AttributedStyle.DEFAULT));
        lines.add(AttributedString.EMPTY);
        lines.add(line(DemoKeys.HELP, QUIET));
        List<AttributedString> fitting = lines.stream()
                .limit(height)
                .map(text -> text.columnSubSequence(0, width))
                .toList();
        display.resize(height, width);
        display.update(fitting, 0);
    }

    private void block(List<AttributedString> lines, DemoNodeState report) {
        AttributedStringBuilder title = new AttributedStringBuilder()
                .append(report.isDown() ? gone : running, report.isDown() ? BAD : GOOD)
                .append(report.name(), AttributedStyle.BOLD)
                .append("  ")
                .append(report.isDown() ? "gone" : report.ring());
        lines.add(title.toAttributedString());
        report.links().stream().map(LinkSummary::number).distinct().forEach(number -> {
            AttributedStringBuilder links = new AttributedStringBuilder().append(INDENT + "link " + number + "    ");
            for (LinkSummary link : report.links()) {
                if (link.number().equals(number)) {
                    links.append(link.peer() + " ", QUIET)
                            .append(
                                    link.connected()
                                            ? String.format(Locale.ROOT, "%6.1f ms   ", link.latencyMillis())
                                            : "     down   ",
                                    link.connected() ? GOOD : BAD);
                }
            }
            lines.add(links.toAttributedString());
        });
        lines.add(line(
                report.isDown()
                        ? INDENT + "account   -"
                        : String.format(
                                Locale.ROOT,
                                INDENT + "account   balance %s, %s operations, %d/s, %s refused",
                                report.savings().getOrDefault("balance", "-"),
                                report.savings().getOrDefault("operations", "-"),
                                report.perSecond(),
                                report.savings().getOrDefault("refused", "-")),
                AttributedStyle.DEFAULT));
        lines.add(AttributedString.EMPTY);
    }

    private static AttributedString line(String text, AttributedStyle style) {
        return new AttributedString(text, style);
    }

    @Override
    public void event(String text) {
        event = text;
    }
}
