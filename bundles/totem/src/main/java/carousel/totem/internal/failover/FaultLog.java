package carousel.totem.internal.failover;

import carousel.api.totem.NodeFault;
import carousel.api.totem.NodeFault.Kind;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Logs and counts the detected faults, and keeps the most recent ones for diagnosis. */
final class FaultLog {
    private static final int MAX_FAULTS = 32;

    private record Entry(long number, int nodeId, Kind kind, String evidence, long nanos) {}

    private final RingContext context;
    private final Deque<Entry> recent = new ArrayDeque<>();
    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    private long total;

    FaultLog(RingContext context) {
        this.context = context;
    }

    /** Records a fault. The description completes a sentence that starts with "Node N". */
    void add(int nodeId, Kind kind, String description) {
        String evidence = "Node " + Integer.toUnsignedString(nodeId)
                + (nodeId == context.nodeId ? " (this node) " : " ") + description + ".";
        if (kind == Kind.RELEASED) {
            RingContext.LOG.info("{}", evidence);
        } else {
            RingContext.LOG.warn("{}", evidence);
        }
        if (recent.size() == MAX_FAULTS) {
            recent.removeFirst();
        }
        recent.addLast(new Entry(++total, nodeId, kind, evidence, context.loop.nanoTime()));
        counts.put(kind, counts.getOrDefault(kind, 0L) + 1);
    }

    List<NodeFault> recent() {
        long nowNanos = context.loop.nanoTime();
        return recent.stream()
                .map(entry -> new NodeFault(
                        entry.number,
                        entry.nodeId,
                        entry.kind,
                        entry.evidence,
                        TimeUnit.NANOSECONDS.toMillis(nowNanos - entry.nanos)))
                .toList();
    }

    Map<Kind, Long> counts() {
        return Map.copyOf(counts);
    }

    /** Formats a duration as in "3.5 s". The first use of {@link String#format} would delay the new ring's token. */
    static String seconds(long nanos) {
        long tenths = Math.round(nanos / 1e8);
        return tenths / 10 + "." + tenths % 10 + " s";
    }

    static String nodes(NodeSet nodes) {
        return (nodes.size() == 1 ? "node " : "nodes ") + nodes;
    }
}
