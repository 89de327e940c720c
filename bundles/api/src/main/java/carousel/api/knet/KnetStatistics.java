package carousel.api.knet;

import java.util.EnumMap;
import java.util.Map;

/**
 * The counters of a link manager since it was opened or last reset (knet-wire 7.3).
 *
 * @param txUncompressedPackets messages sent uncompressed although compression is configured, because they were short,
 *     did not shrink, or no provider was available
 * @param txCompressedPackets messages sent compressed
 * @param txCompressedOriginalBytes their size before compression
 * @param txCompressedSizeBytes their size after compression
 * @param txCompressTime the time per compression attempt
 * @param rxCompressedPackets messages decompressed
 * @param rxCompressedOriginalBytes their size after decompression
 * @param rxCompressedSizeBytes their size as received; libknet counts 8 more bytes per message
 * @param rxCompressTime the time per decompression
 * @param txCryptPackets packets of all types that were encrypted
 * @param txCryptByteOverhead the bytes that encryption added to data packets
 * @param txCryptTime the encryption time per data packet; a message's time is divided evenly among its packets
 * @param rxCryptPackets packets of all types that were decrypted
 * @param rxCryptTime the decryption time per packet
 * @param dropped the dropped packets and messages by reason, with an entry for every reason
 */
public record KnetStatistics(
        long txUncompressedPackets,
        long txCompressedPackets,
        long txCompressedOriginalBytes,
        long txCompressedSizeBytes,
        DurationStatistics txCompressTime,
        long rxCompressedPackets,
        long rxCompressedOriginalBytes,
        long rxCompressedSizeBytes,
        DurationStatistics rxCompressTime,
        long txCryptPackets,
        long txCryptByteOverhead,
        DurationStatistics txCryptTime,
        long rxCryptPackets,
        DurationStatistics rxCryptTime,
        Map<DropReason, Long> dropped) {

    /** The statistics with all counters at 0. */
    public static final KnetStatistics NONE = new KnetStatistics(
            0,
            0,
            0,
            0,
            DurationStatistics.NONE,
            0,
            0,
            0,
            DurationStatistics.NONE,
            0,
            0,
            DurationStatistics.NONE,
            0,
            DurationStatistics.NONE,
            Map.of());

    /** Copies the drop counts and adds a 0 for each missing reason. */
    public KnetStatistics {
        Map<DropReason, Long> complete = new EnumMap<>(DropReason.class);
        for (DropReason reason : DropReason.values()) {
            complete.put(reason, dropped.getOrDefault(reason, 0L));
        }
        dropped = Map.copyOf(complete);
    }

    /** Returns the number of packets and messages that were dropped for a reason. */
    public long dropped(DropReason reason) {
        return dropped.getOrDefault(reason, 0L);
    }
}
