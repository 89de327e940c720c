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
 * @param details null if the sender runs the {@link PreviousRelease}
 */
public record ReportExtension(
        long sequence,
        boolean hasDatagrams,
        boolean hasLeader,
        long leaseMillis,
        long checksum,
        TermHistory history,
        @Nullable ReportDetails details) {
    void write(Encoder out) {
        history.write(out.putLong(sequence)
                .putBoolean(hasDatagrams)
                .putBoolean(hasLeader)
                .putLong(leaseMillis)
                .putLong(checksum));
        PreviousRelease.writeDetails(details, out);
    }

    static ReportExtension read(Decoder in) {
        return new ReportExtension(
                in.getLong(),
                in.getBoolean(),
                in.getBoolean(),
                in.getLong(),
                in.getLong(),
                TermHistory.read(in),
                PreviousRelease.readDetails(in));
    }
}
