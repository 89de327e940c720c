package carousel.shell.internal.quorumtool;

import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.quorum.VotequorumInfo.Flag;
import carousel.text.Printable;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats a quorum report as corosync-quorumtool does. */
final class QuorumText {
    /** The format of ctime(3). */
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss yyyy", Locale.ENGLISH);

    private static final String RULER = "----------------------";

    private final QuorumReport report;
    private final QuorumtoolOptions.Format format;
    private final List<String> lines = new ArrayList<>();

    private QuorumText(QuorumReport report, QuorumtoolOptions.Format format) {
        this.report = report;
        this.format = format;
    }

    /** Returns the quorum section, followed by the votes and members if the provider is votequorum. */
    static List<String> status(QuorumReport report, QuorumtoolOptions.Format format) {
        QuorumText text = new QuorumText(report, format);
        text.quorum();
        VotequorumInfo votes = report.votes();
        if (votes != null) {
            text.votes(votes);
            text.members();
        }
        return text.lines;
    }

    /** Returns only the member list. */
    static List<String> list(QuorumReport report, QuorumtoolOptions.Format format) {
        QuorumText text = new QuorumText(report, format);
        text.members();
        return text.lines;
    }

    private void line(String title, Object value) {
        lines.add(String.format(Locale.ROOT, "%-18s%s", title, value));
    }

    private void quorum() {
        boolean votequorum = report.votes() != null;
        lines.add("Quorum information");
        lines.add("------------------");
        line("Date:", DATE.format(report.time()));
        line("Quorum provider:", report.provider().isEmpty() ? "Not configured" : report.provider());
        line("Nodes:", report.state().members().size());
        line("Node ID:", id(report.nodeId()).strip());
        line(
                "Ring ID:",
                votequorum
                        ? report.state().ring()
                        : Long.toHexString(report.state().ring().sequence()));
        line("Quorate:", report.state().quorate() ? "Yes" : "No");
    }

    private void votes(VotequorumInfo votes) {
        lines.add("");
        lines.add("Votequorum information");
        lines.add(RULER);
        line("Expected votes:", votes.node().expectedVotes());
        line("Highest expected:", votes.highestExpected());
        line("Total votes:", votes.totalVotes());
        line("Quorum:", votes.quorum() + " " + (votes.flags().contains(Flag.QUORATE) ? " " : "Activity blocked"));
        StringBuilder flags = new StringBuilder();
        for (Flag flag : Flag.values()) {
            if (votes.flags().contains(flag)) {
                flags.append(label(flag)).append(' ');
            }
        }
        line("Flags:", flags.append(report.hasDevice() ? "Qdevice " : ""));
    }

    private static String label(Flag flag) {
        return switch (flag) {
            case TWO_NODE -> "2Node";
            case QUORATE -> "Quorate";
            case WAIT_FOR_ALL -> "WaitForAll";
            case LAST_MAN_STANDING -> "LastManStanding";
            case AUTO_TIE_BREAKER -> "AutoTieBreaker";
            case ALLOW_DOWNSCALE -> "AllowDownscale";
        };
    }

    private void members() {
        boolean showsVotes = report.votes() != null || report.provider().equals(Quorumtool.VOTEQUORUM);
        boolean showsDevice = showsVotes && (format.parsable() || report.hasDevice());
        lines.add("");
        lines.add("Membership information");
        lines.add(RULER);
        lines.add("    Nodeid " + (showsVotes ? "     Votes " : "") + (showsDevice ? "   Qdevice " : "") + "Name");
        for (QuorumReport.Node node : report.nodes()) {
            NodeVotes votes = node.votes();
            lines.add(id(node.nodeId()) + " "
                    + (votes == null ? "" : right(votes.votes()) + " ")
                    + (votes == null || !showsDevice ? "" : right(device(votes.device())) + " ")
                    + Printable.of(String.join(", ", node.names()))
                    + (votes != null && node.nodeId() == report.nodeId() ? " (local)" : ""));
        }
        VotequorumInfo votes = report.votes();
        if (votes != null && report.hasDevice()) {
            boolean counts = votes.node().device().castsVote();
            lines.add(id(0) + " " + right(counts ? votes.deviceVotes() : 0) + " " + right("") + " "
                    + Printable.of(votes.deviceName())
                    + (counts ? "" : " (votes " + votes.deviceVotes() + ")"));
        }
    }

    private String id(int nodeId) {
        return format.hexadecimal()
                ? String.format(Locale.ROOT, "0x%08x", nodeId)
                : right(Integer.toUnsignedString(nodeId));
    }

    private static String right(Object value) {
        return String.format(Locale.ROOT, "%10s", value);
    }

    private static String device(NodeVotes.DeviceFlags device) {
        if (!device.registered()) {
            return "NR";
        }
        return (device.alive() ? "A" : "NA") + "," + (device.castsVote() ? "V" : "NV") + ","
                + (device.masterWins() ? "MW" : "NMW");
    }
}
