package carousel.service.maglev.internal.common.ip;

import carousel.api.internal.maglev.HashKey;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;

/**
 * Computes SipHash-2-4 over the selected fields of a flow, in wire order. The input length is part of the hash, so
 * different selections of fields give unrelated hashes. Not thread-safe.
 */
public final class FlowHash {
    private static final int LENGTH_SHIFT = 56;
    private static final int MAX_WORDS = 5;
    private static final int V4_BYTES = 4;
    private static final int V6_BYTES = 16;

    private final long first;
    private final long second;
    private final long[] words = new long[MAX_WORDS];

    public FlowHash(HashKey key) {
        first = key.first();
        second = key.second();
    }

    public long hash(Flow flow, FlowKey key) {
        return switch (flow.hasPorts ? key : withoutPorts(key)) {
            case FIVE_TUPLE -> {
                long ports = Integer.reverseBytes(flow.sourcePort << 16 | flow.destinationPort) & 0xffff_ffffL;
                yield both(flow, ports | (long) flow.protocol << Integer.SIZE, Integer.BYTES + 1);
            }
            case THREE_TUPLE -> both(flow, flow.protocol, 1);
            case SOURCE -> hashSource(flow.isV6, flow.sourceHigh, flow.sourceLow);
            case SOURCE_PORT ->
                source(
                        flow.isV6,
                        flow.sourceHigh,
                        flow.sourceLow,
                        Short.reverseBytes((short) flow.sourcePort) & 0xffffL,
                        Short.BYTES);
        };
    }

    /** Hashes an address like the key {@link FlowKey#SOURCE}. */
    public long hashSource(boolean isV6, long high, long low) {
        return source(isV6, high, low, 0, 0);
    }

    private static FlowKey withoutPorts(FlowKey key) {
        return key == FlowKey.SOURCE ? key : FlowKey.THREE_TUPLE;
    }

    /** Hashes the source and destination addresses, followed by the bytes of {@code rest} in little-endian order. */
    private long both(Flow flow, long rest, int restBytes) {
        if (!flow.isV6) {
            words[0] = Long.reverseBytes(flow.sourceLow << Integer.SIZE | flow.destinationLow);
            words[1] = rest | (long) (2 * V4_BYTES + restBytes) << LENGTH_SHIFT;
            return hash(2);
        }
        words[0] = Long.reverseBytes(flow.sourceHigh);
        words[1] = Long.reverseBytes(flow.sourceLow);
        words[2] = Long.reverseBytes(flow.destinationHigh);
        words[3] = Long.reverseBytes(flow.destinationLow);
        words[4] = rest | (long) (2 * V6_BYTES + restBytes) << LENGTH_SHIFT;
        return hash(MAX_WORDS);
    }

    private long source(boolean isV6, long high, long low, long rest, int restBytes) {
        if (!isV6) {
            words[0] = (Integer.reverseBytes((int) low) & 0xffff_ffffL)
                    | rest << Integer.SIZE
                    | (long) (V4_BYTES + restBytes) << LENGTH_SHIFT;
            return hash(1);
        }
        words[0] = Long.reverseBytes(high);
        words[1] = Long.reverseBytes(low);
        words[2] = rest | (long) (V6_BYTES + restBytes) << LENGTH_SHIFT;
        return hash(3);
    }

    /**
     * Computes SipHash-2-4 of the first {@code count} words. The inner loop has a fixed length, so the JIT unrolls it.
     */
    private long hash(int count) {
        long a = first ^ 0x736f_6d65_7073_6575L;
        long b = second ^ 0x646f_7261_6e64_6f6dL;
        long c = first ^ 0x6c79_6765_6e65_7261L;
        long d = second ^ 0x7465_6462_7974_6573L;
        for (int i = 0; i < count + 2; i++) {
            long word = i < count ? words[i] : 0;
            c ^= i == count ? 0xff : 0;
            d ^= word;
            for (int round = 0; round < 2; round++) {
                a += b;
                b = Long.rotateLeft(b, 13) ^ a;
                a = Long.rotateLeft(a, 32);
                c += d;
                d = Long.rotateLeft(d, 16) ^ c;
                a += d;
                d = Long.rotateLeft(d, 21) ^ a;
                c += b;
                b = Long.rotateLeft(b, 17) ^ c;
                c = Long.rotateLeft(c, 32);
            }
            a ^= word;
        }
        return a ^ b ^ c ^ d;
    }
}
