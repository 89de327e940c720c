package carousel.itest.simulator.command;

import carousel.itest.simulator.Trace;
import carousel.totem.internal.wire.MessageType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One row of a sequence chart: a datagram with its copies, or an event at one node or at all nodes. */
final class ChartRow {
    /**
     * A copy of the datagram.
     *
     * @param to its receiver
     * @param arrivalNanos when it arrives
     */
    record Copy(int to, long arrivalNanos, Trace.DatagramOutcome fate) {}

    final long nanos;
    /** The sender, or where it happened; 0 for all. */
    final int node;

    final String text;
    /** The datagram's type, or null if the row is not a datagram. */
    final @Nullable MessageType type;
    /** Whether the datagram is a token that assigns no sequence number and requests no retransmission. */
    final boolean idleToken;

    final boolean encapsulated;
    final List<Copy> copies = new ArrayList<>();

    ChartRow(long nanos, int node, String text, @Nullable MessageType type, boolean idleToken, boolean encapsulated) {
        this.nanos = nanos;
        this.node = node;
        this.text = text;
        this.type = type;
        this.idleToken = idleToken;
        this.encapsulated = encapsulated;
    }

    boolean arrivesEverywhere() {
        return copies.stream().allMatch(copy -> copy.fate() == Trace.DatagramOutcome.ARRIVES);
    }
}
