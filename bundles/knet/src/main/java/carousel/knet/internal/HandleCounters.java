package carousel.knet.internal;

import carousel.api.knet.DropReason;
import carousel.api.knet.KnetStatistics;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

/** The counters of a link manager that belong to no single link. Use them on the event loop only. */
public final class HandleCounters {
    private static final DropReason[] REASONS = DropReason.values();

    public long txUncompressedPackets;
    public long txCompressedPackets;
    public long txCompressedOriginalBytes;
    public long txCompressedSizeBytes;
    public final DurationCounter txCompressTime = new DurationCounter();
    public long rxCompressedPackets;
    public long rxCompressedOriginalBytes;
    public long rxCompressedSizeBytes;
    public final DurationCounter rxCompressTime = new DurationCounter();
    public long txCryptPackets;
    public long txCryptByteOverhead;
    public final DurationCounter txCryptTime = new DurationCounter();
    public long rxCryptPackets;
    public final DurationCounter rxCryptTime = new DurationCounter();

    private final long[] dropped = new long[REASONS.length];

    public void drop(DropReason reason) {
        dropped[index(reason)]++;
    }

    @SuppressWarnings("EnumOrdinal") // the ordinal is neither stored nor sent
    private static int index(DropReason reason) {
        return reason.ordinal();
    }

    KnetStatistics snapshot() {
        Map<DropReason, Long> byReason = new EnumMap<>(DropReason.class);
        for (DropReason reason : REASONS) {
            byReason.put(reason, dropped[index(reason)]);
        }
        return new KnetStatistics(
                txUncompressedPackets,
                txCompressedPackets,
                txCompressedOriginalBytes,
                txCompressedSizeBytes,
                txCompressTime.snapshot(),
                rxCompressedPackets,
                rxCompressedOriginalBytes,
                rxCompressedSizeBytes,
                rxCompressTime.snapshot(),
                txCryptPackets,
                txCryptByteOverhead,
                txCryptTime.snapshot(),
                rxCryptPackets,
                rxCryptTime.snapshot(),
                byReason);
    }

    void clear() {
        txUncompressedPackets = 0;
        txCompressedPackets = 0;
        txCompressedOriginalBytes = 0;
        txCompressedSizeBytes = 0;
        txCompressTime.clear();
        rxCompressedPackets = 0;
        rxCompressedOriginalBytes = 0;
        rxCompressedSizeBytes = 0;
        rxCompressTime.clear();
        txCryptPackets = 0;
        txCryptByteOverhead = 0;
        txCryptTime.clear();
        rxCryptPackets = 0;
        rxCryptTime.clear();
        Arrays.fill(dropped, 0);
    }
}
