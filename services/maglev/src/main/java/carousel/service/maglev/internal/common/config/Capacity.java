package carousel.service.maglev.internal.common.config;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which valid configurations a node can run. Heaps differ, so the result must never affect how a node applies a
 * change that the balancers have agreed on.
 *
 * @param heapBytes the maximum size of the node's Java heap
 */
public record Capacity(long heapBytes) {
    /** nft needs about 1 KiB for each slot, and must load all of them in one transaction. */
    private static final int MAX_NAT_SLOTS = 1 << 19;

    /** Returns the capacity of this JVM, or in {@code carousel check} that of a node with the same JVM options. */
    public static Capacity ofNode() {
        return new Capacity(
                Long.getLong("carousel.node.heap", Runtime.getRuntime().maxMemory()));
    }

    /** Returns the limit that a configuration exceeds and the remedy, or nothing if it fits. */
    public Optional<String> excess(MaglevSettings settings) {
        MemoryEstimate estimate = new MemoryEstimate(settings);
        return heapExcess(estimate).or(() -> natExcess(estimate));
    }

    /**
     * Returns why a change must be rejected. A change that needs no more than before is allowed, so that a node beyond a
     * limit can still drain a backend, or return in steps.
     */
    public Optional<String> excessOfChange(MaglevSettings from, MaglevSettings to) {
        MemoryEstimate before = new MemoryEstimate(from);
        MemoryEstimate after = new MemoryEstimate(to);
        return heapExcess(after)
                .filter(_ -> after.heapBytes() > before.heapBytes())
                .or(() -> natExcess(after).filter(_ -> after.natSlots() > before.natSlots()));
    }

    private Optional<String> heapExcess(MemoryEstimate estimate) {
        long limitBytes = heapBytes / 2;
        return estimate.heapBytes() <= limitBytes
                ? Optional.empty()
                : Optional.of("The load balancer would need " + Math.ceilDiv(estimate.heapBytes(), 1 << 20)
                        + " MiB, but may use only half of the Java heap, which is " + (limitBytes >> 20) + " MiB. "
                        + estimate.largestPart().remedy + ", or raise the heap of all nodes with CAROUSEL_OPTS=-Xmx"
                        + sufficientHeapMebibytes(estimate) + "m.");
    }

    /** Adds a margin, because a garbage collector reserves a part of the size that -Xmx sets. */
    private static long sufficientHeapMebibytes(MemoryEstimate estimate) {
        return Math.ceilDiv(estimate.heapBytes() * 9 / 4, 128L << 20) * 128;
    }

    private static Optional<String> natExcess(MemoryEstimate estimate) {
        return estimate.natSlots() <= MAX_NAT_SLOTS
                ? Optional.empty()
                : Optional.of("The NAT pools would have " + estimate.natSlots() + " slots, but the limit is "
                        + MAX_NAT_SLOTS + ". Remove or reduce maglev.table_size and the table_size of pools,"
                        + " or use fewer NAT pools.");
    }

    /**
     * Returns as much of the agreed configuration as fits. The node gives up the size of the flow table first, then the
     * pools and virtual addresses, and the floating addresses last.
     *
     * @param previous a configuration that fits
     */
    public MaglevSettings closestFit(MaglevSettings agreed, MaglevSettings previous) {
        return Stream.of(
                        agreed,
                        agreed.with(previous.connections(), agreed.floating()),
                        previous.with(previous.connections(), agreed.floating()))
                .filter(candidate -> excess(candidate).isEmpty())
                .findFirst()
                .orElse(previous);
    }
}
