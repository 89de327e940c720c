package carousel.shell.internal.view;

import carousel.api.knet.LinkStatus;
import carousel.api.knet.TrafficStatistics;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.text.Colour;
import carousel.text.Printable;
import carousel.text.TextTable;
import carousel.text.json.Json;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats a snapshot of a node as one page. */
final class WatchText {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
    private static final String LOOPBACK = "loopback";

    /** The data for one page, with its wall-clock and monotonic times. The quorum is null without its service. */
    record Snapshot(
            Instant time,
            long nanos,
            NodeStatus status,
            @Nullable QuorumView quorum) {
        /** Returns the values whose change causes an immediate redraw. Counters are excluded. */
        List<Object> significantState() {
            List<Object> significantState = new ArrayList<>();
            significantState.add(status.ring().state());
            significantState.add(status.ring().ring());
            significantState.add(status.ring().members());
            significantState.add(status.synchronised());
            significantState.add(quorum == null ? "none" : quorum.state());
            status.links().forEach(link -> significantState.add(List.of(link.enabled(), link.connected())));
            return significantState;
        }
    }

    private final Snapshot now;
    private final NodeStatus status;
    private final @Nullable Snapshot before;
    private final boolean colours;

    private WatchText(Snapshot now, @Nullable Snapshot before, boolean colours) {
        this.now = now;
        this.status = now.status();
        this.before = before;
        this.colours = colours;
    }

    /** Returns the lines of the page. Rates are computed from {@code before}, which is null for the first page. */
    static List<String> page(Snapshot now, @Nullable Snapshot before, ZoneId zone, boolean colours) {
        return new WatchText(now, before, colours).lines(zone);
    }

    /** Formats a snapshot as JSON, with counters instead of rates. */
    static String json(Snapshot now) {
        record Line(
                Instant time,
                RingText.RingJson ring,
                @Nullable Object quorum,
                List<LinksText.LinkJson> links) {}
        NodeStatus status = now.status();
        QuorumView quorum = now.quorum();
        return Json.line(new Line(
                now.time().truncatedTo(ChronoUnit.MILLIS),
                RingText.json(status),
                quorum == null ? null : quorum.json(),
                LinksText.json(status, status.links())));
    }

    private List<String> lines(ZoneId zone) {
        RingStatus ring = status.ring();
        List<String> lines = new ArrayList<>();
        String title = "Cluster " + (status.clusterName().isEmpty() ? "(no name)" : status.clusterName()) + ", node "
                + RingText.member(status, status.nodeId());
        lines.add(Colour.BOLD.apply(Printable.of(title), colours) + "   "
                + TIME.format(now.time().atZone(zone)));
        boolean settled = ring.state() == RingState.OPERATIONAL && status.synchronised();
        line(
                lines,
                "Ring",
                ring.ring() + "  "
                        + (settled ? Colour.GOOD : Colour.BUSY)
                                .apply(
                                        ring.state() + ", " + (status.synchronised() ? "" : "not ") + "synchronised",
                                        colours));
        line(lines, "Members", members());
        QuorumView quorum = now.quorum();
        if (quorum != null) {
            line(lines, "Quorum", (quorum.state().quorate() ? Colour.GOOD : Colour.BAD).apply(quorum.text(), colours));
        }
        line(
                lines,
                "Messages",
                rate(RingStatus::messagesSent) + " sent, " + rate(RingStatus::messagesDelivered) + " delivered, "
                        + rate(RingStatus::retransmissions) + " retransmitted per second");
        line(
                lines,
                "Tokens",
                rate(RingStatus::tokensReceived) + " received per second, " + ring.tokenLosses()
                        + " lost since startup");
        if (status.links().stream().anyMatch(link -> !link.transport().equals(LOOPBACK))) {
            lines.add("");
            links().text(colours).lines().forEach(lines::add);
        }
        return lines;
    }

    private static void line(List<String> lines, String title, String value) {
        lines.add(String.format(Locale.ROOT, "%-10s%s", title, value));
    }

    private String members() {
        List<Integer> members = status.ring().members();
        String here = members.stream().map(this::member).collect(Collectors.joining(", "));
        String missing = status.nodeNames().keySet().stream()
                .filter(id -> !members.contains(id))
                .map(this::member)
                .collect(Collectors.joining(", "));
        return here + (missing.isEmpty() ? "" : "; " + Colour.BAD.apply("missing " + missing, colours));
    }

    private String member(int nodeId) {
        return Printable.of(RingText.member(status, nodeId));
    }

    private String rate(ToLongFunction<RingStatus> counter) {
        return rate(
                counter.applyAsLong(status.ring()),
                before == null ? null : counter.applyAsLong(before.status().ring()));
    }

    private TextTable links() {
        TextTable table = new TextTable(
                "HOST",
                "NAME",
                "LINK",
                "TRANSPORT",
                "STATE",
                "LATENCY_US",
                "MTU",
                "TX_PACKETS/S",
                "TX_BYTES/S",
                "RX_PACKETS/S",
                "RX_BYTES/S",
                "DOWN");
        for (LinkStatus link : status.links()) {
            if (link.transport().equals(LOOPBACK)) {
                continue;
            }
            TrafficStatistics data = link.statistics().data();
            TrafficStatistics past = dataBefore(link);
            table.row(
                    Integer.toUnsignedString(link.hostId()),
                    LinkSelector.nodeName(status, link),
                    link.linkNumber(),
                    link.transport(),
                    LinksText.state(link),
                    link.latencyMicros(),
                    link.dataMtuBytes(),
                    rate(data.txPackets(), past == null ? null : past.txPackets()),
                    rate(data.txBytes(), past == null ? null : past.txBytes()),
                    rate(data.rxPackets(), past == null ? null : past.rxPackets()),
                    rate(data.rxBytes(), past == null ? null : past.rxBytes()),
                    link.statistics().downCount());
        }
        return table;
    }

    private @Nullable TrafficStatistics dataBefore(LinkStatus link) {
        return before == null
                ? null
                : before.status().links().stream()
                        .filter(past -> past.hostId() == link.hostId() && past.linkNumber() == link.linkNumber())
                        .map(past -> past.statistics().data())
                        .findFirst()
                        .orElse(null);
    }

    /** Returns the rate per second, or a dash if there is no previous value or the counter was reset. */
    private String rate(long count, @Nullable Long past) {
        if (past == null || past > count) {
            return "-";
        }
        double seconds = (double) (now.nanos() - Objects.requireNonNull(before).nanos()) / TimeUnit.SECONDS.toNanos(1);
        return seconds <= 0 ? "-" : Long.toString(Math.round((count - past) / seconds));
    }
}
