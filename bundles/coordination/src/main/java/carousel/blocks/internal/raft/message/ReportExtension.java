package carousel.blocks.internal.raft.message;

import carousel.blocks.internal.raft.log.TermHistory;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import org.jspecify.annotations.Nullable;

/**
 * The fields at the end of a report. A new release adds its fields here, because the previous one ignores the rest.
 *
 * @param sequence rises with each report of a process. A report travels both on the ring and in datagrams, so an older
 *     one can arrive later
 * @param hasLeader whether the sender leads, or follows a leader that answers its heartbeats (Z-19)
 * @param leaseMillis the lease that the sender grants as the leader (Z-18)
 * @param checksum the running checksum at the report's commit index, or 0 (Z-20)
 * @param history the terms of the committed entries, and of all entries if the sender leads (Z-20)
 * @param details null if the sender runs release 0.8.0
 */
public record ReportExtension(
        long sequence,
        boolean hasDatagrams,
        boolean hasLeader,
        long leaseMillis,
        long checksum,
        TermHistory history,
        @Nullable ReportDetails details) {
    // A byte before the details tells the releases apart.
    private static final int LEVEL_WITHOUT_DETAILS = 1;
    private static final int LEVEL = 2;

    void write(Encoder out) {
        history.write(out.putLong(sequence)
                .putBoolean(hasDatagrams)
                .putBoolean(hasLeader)
                .putLong(leaseMillis)
                .putLong(checksum));
        out.putByte(details == null ? LEVEL_WITHOUT_DETAILS : LEVEL);
        if (details != null) {
            details.write(out);
        }
    }

    static ReportExtension read(Decoder in) {
        return new ReportExtension(
                in.getLong(),
                in.getBoolean(),
                in.getBoolean(),
                in.getLong(),
                in.getLong(),
                TermHistory.read(in),
                in.getByte() >= LEVEL ? ReportDetails.read(in) : null);
    }
}
