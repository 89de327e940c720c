package carousel.itest.simulator.command;

import carousel.itest.simulator.Simulation;
import carousel.itest.simulator.Trace;
import carousel.totem.internal.wire.Datagram;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Locale;

/**
 * Writes one line per event: the time in seconds, followed by a fault ({@code *}), an event at a node ({@code =}), or a
 * datagram with its sender, its receivers and the outcome of each copy.
 */
final class EventLog implements Trace {
    private final PrintWriter out;
    private final Simulation simulation;
    private final StringBuilder receivers = new StringBuilder();
    private byte[] datagram = {};
    private int sender;
    private long sentNanos;

    EventLog(PrintWriter out, Simulation simulation) {
        this.out = out;
        this.simulation = simulation;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // compares instances
    public void carried(int from, int to, byte[] bytes, long arrivalNanos, DatagramOutcome fate) {
        boolean isSame =
                receivers.length() > 0 && from == sender && sentNanos == simulation.nowNanos() && bytes == datagram;
        if (!isSame) {
            flush();
            datagram = bytes;
            sender = from;
            sentNanos = simulation.nowNanos();
        }
        receivers.append(receivers.length() == 0 ? "" : ",").append(Integer.toUnsignedString(to));
        receivers.append(describe(fate));
    }

    @Override
    public void linkPacket(int from, int to, int link, String description, DatagramOutcome fate) {
        flush();
        line(simulation.nowNanos(), from + " > " + to + describe(fate) + "  knet link " + link + ": " + description);
    }

    /** Writes a line that the product has logged. */
    void logged(String text) {
        flush();
        int node = simulation.activeNode();
        line(simulation.nowNanos(), "# " + (node == 0 ? "" : "node " + Integer.toUnsignedString(node) + " ") + text);
    }

    private static String describe(DatagramOutcome fate) {
        return fate == DatagramOutcome.ARRIVES ? "" : "(" + fate.name().toLowerCase(Locale.ROOT) + ")";
    }

    @Override
    public void noted(int node, String what) {
        flush();
        line(simulation.nowNanos(), (node == 0 ? "* " : "= node " + Integer.toUnsignedString(node) + " ") + what);
    }

    /** Writes what was not written yet. */
    void flush() {
        if (receivers.length() > 0) {
            line(
                    sentNanos,
                    Integer.toUnsignedString(sender) + " > " + receivers + "  "
                            + Datagram.describe(
                                    ByteBuffer.wrap(datagram).order(ByteOrder.LITTLE_ENDIAN), 0, datagram.length));
            receivers.setLength(0);
        }
    }

    private void line(long nanos, String text) {
        out.printf(Locale.ROOT, "%12.6f  %s%n", nanos / 1e9, text);
    }
}
