package carousel.itest.simulator.command;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import carousel.itest.simulator.Trace;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.Mcast;
import carousel.totem.internal.wire.OrfToken;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Writes a log for readers who are learning the protocol: the scenario's actions and notes, and what each node sends
 * and receives in which state. Routine traffic is only counted: token rotations, repeated joins and merge probes, and
 * synchronisation messages.
 */
final class StoryWriter implements Trace {
    private static final int LINE_LENGTH = 100;
    /** The smallest number of routine token hops that the story mentions. */
    private static final int MANY_HOPS = 10;

    private final PrintWriter out;
    private final Simulation simulation;
    private final long endNanos;

    /** The description of each node's last datagram of each type since the last action. */
    private final Map<String, String> lastDescriptions = new HashMap<>();

    private final Set<String> sentMessages = new HashSet<>();
    private final Map<Integer, String> lastTokens = new HashMap<>();
    private final StringBuilder lost = new StringBuilder();
    private byte[] datagram = {};
    private int sender;
    private String senderAndState = "";
    private long sentNanos;
    private int receivers;
    private int lastReceiver;
    private int hops;
    private int repeatedJoins;
    private boolean hasBegun;
    private boolean isAfterParagraph;

    /**
     * Creates a writer.
     *
     * @param hasNarration whether the scenario has notes; the story then begins with the first note
     * @param endMillis the end of the scenario; the final checks after it are left out of the story
     */
    StoryWriter(PrintWriter out, Simulation simulation, boolean hasNarration, long endMillis) {
        this.out = out;
        this.simulation = simulation;
        this.hasBegun = !hasNarration;
        this.endNanos = TimeUnit.MILLISECONDS.toNanos(endMillis);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // compares instances
    public void carried(int from, int to, byte[] bytes, long arrivalNanos, DatagramOutcome fate) {
        if (bytes != datagram) {
            flush();
            datagram = bytes;
            sender = from;
            senderAndState = nodeAndState(from);
            sentNanos = simulation.nowNanos();
        }
        receivers++;
        lastReceiver = to;
        if (fate == DatagramOutcome.LOST) {
            lost.append(lost.length() == 0 ? " (not received by " : " and ").append(name(to));
        }
    }

    @Override
    public void noted(int node, String what) {
        flush();
        if (node != 0) {
            if (!what.equals("synchronised")) {
                return; // changed() reports new rings
            }
            line(node, "services are synchronised");
        } else if (what.startsWith("tell ")) {
            writeParagraph(what.substring("tell ".length()));
        } else {
            lastDescriptions.clear();
            line(simulation.nowNanos(), "* " + what);
        }
    }

    @Override
    public void changed(int node, ConfigurationChange change) {
        flush();
        if (change.kind() == ConfigurationChange.Kind.TRANSITIONAL) {
            if (!change.left().isEmpty()) {
                line(
                        node,
                        "transitional members " + DatagramDescriptions.ids(change.members()) + ", left "
                                + DatagramDescriptions.ids(change.left()));
            }
        } else {
            line(node, "installs ring " + change.ring() + " of " + DatagramDescriptions.ids(change.members()));
        }
    }

    @Override
    public void delivered(int node, int from) {
        flush();
        line(node, "delivers message " + simulation.node(node).status().highDelivered() + " from node " + name(from));
    }

    /** Writes what was not written yet. */
    void flush() {
        if (receivers == 0) {
            return;
        }
        ByteBuffer sent = ByteBuffer.wrap(datagram).order(ByteOrder.LITTLE_ENDIAN);
        String text = describe(sent);
        if (!text.isEmpty()) {
            String target = Header.target(sent, 0) == 0 ? "all" : name(lastReceiver);
            line(sentNanos, senderAndState + "to " + target + ": " + text + (lost.length() == 0 ? "" : lost + ")"));
        }
        receivers = 0;
        lost.setLength(0);
    }

    /** Describes a datagram. Returns an empty string for one that is only counted. */
    private String describe(ByteBuffer sent) {
        return switch (Header.type(sent, 0)) {
            case ORF_TOKEN -> token(sent);
            case MCAST -> message(sent);
            case MERGE_DETECT -> unlessRepeated("merge detect", "merge detect");
            case JOIN -> {
                String join = unlessRepeated("join", DatagramDescriptions.join(sent));
                repeatedJoins += join.isEmpty() ? 1 : 0;
                yield join;
            }
            case COMMIT_TOKEN -> DatagramDescriptions.commitToken(sent);
            case HOLD_CANCEL -> "hold cancel";
        };
    }

    private String token(ByteBuffer sent) {
        String name = DatagramDescriptions.ring(sent, OrfToken.RING_OFFSET) + " " + OrfToken.tokenSeq(sent, 0);
        String special = DatagramDescriptions.token(sent, name.equals(lastTokens.put(sender, name)));
        if (special.isEmpty() && lost.length() > 0) {
            return "the token";
        }
        hops += special.isEmpty() ? 1 : 0;
        return special;
    }

    private String message(ByteBuffer sent) {
        int length = sent.capacity();
        if (DatagramDescriptions.isEncapsulated(sent)) {
            return DatagramDescriptions.message(sent, 0) + ", containing "
                    + DatagramDescriptions.message(sent, Mcast.LENGTH);
        }
        if (DatagramDescriptions.isSynchronisation(sent, 0, length)) {
            return "";
        }
        String message = DatagramDescriptions.message(sent, 0);
        return sentMessages.add(message) ? message : message + ", retransmitted";
    }

    private String unlessRepeated(String type, String text) {
        return text.equals(lastDescriptions.put(sender + type, text)) ? "" : text;
    }

    private String nodeAndState(int node) {
        SimulatedNode each = simulation.node(node);
        String state = each.isRunning() ? each.status().state().name() : "ended";
        return String.format(Locale.ROOT, "%s %-11s  ", name(node), state);
    }

    private void line(int node, String text) {
        line(simulation.nowNanos(), nodeAndState(node) + text);
    }

    private void line(long nanos, String text) {
        if (!hasBegun || nanos >= endNanos) {
            return;
        }
        if (isAfterParagraph) {
            out.println();
            isAfterParagraph = false;
        }
        writeCounted();
        out.printf(Locale.ROOT, "%9.1f  %s%n", nanos / 1e6, text);
    }

    private void writeCounted() {
        if (hops >= MANY_HOPS || repeatedJoins > 0) {
            String tokens = hops >= MANY_HOPS ? "the token makes " + hops + " hops" : "";
            String joins = repeatedJoins == 0
                    ? ""
                    : repeatedJoins == 1 ? "1 join is repeated" : repeatedJoins + " joins are repeated";
            out.println("            ... " + tokens + (tokens.isEmpty() || joins.isEmpty() ? "" : ", ") + joins);
        }
        hops = 0;
        repeatedJoins = 0;
    }

    /** Writes a paragraph. */
    private void writeParagraph(String text) {
        if (hasBegun) {
            writeCounted();
            out.println();
        }
        hops = 0;
        repeatedJoins = 0;
        hasBegun = true;
        isAfterParagraph = true;
        int length = 0;
        for (String word : text.split(" ", -1)) {
            if (length + 1 + word.length() > LINE_LENGTH) {
                out.println();
                length = 0;
            }
            out.print(length == 0 ? word : " " + word);
            length += (length == 0 ? 0 : 1) + word.length();
        }
        out.println();
    }

    private static String name(int node) {
        return Integer.toUnsignedString(node);
    }
}
