package carousel.blocks.internal.raft.message;

import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.RaftLog;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.Continue;
import carousel.blocks.internal.raft.message.RaftMessage.Report;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * For nodes of 0.8.0: what their messages lack, and what a member must send to them (Z-16). The meaning of entries
 * under a configuration that is not upgraded belongs to the state machines, because stored logs need it permanently.
 */
public final class PreviousRelease {
    // A byte before the details of a report tells the releases apart.
    private static final int LEVEL_WITHOUT_DETAILS = 1;
    private static final int LEVEL = 2;

    private PreviousRelease() {}

    /**
     * Returns whether the next configuration may be an upgraded one. An absent voter may run release 0.8.0, and could
     * then not help to form a majority. So an upgrade waits for all, whereas one present member undoes it.
     *
     * @param haveAllReported whether {@code reports} includes those of all members and all voters
     */
    public static boolean allowsUpgraded(
            VoterConfiguration current, Collection<Report> reports, boolean haveAllReported) {
        return reports.stream().noneMatch(PreviousRelease::hasSent) && (current.isUpgraded() || haveAllReported);
    }

    /**
     * Returns the lowest index after which a follower can use the leader's entries. Release 0.8.0 cannot read an
     * upgraded part of the log, so it needs a snapshot from after that part.
     *
     * @param follower null if the follower has not reported yet
     */
    public static long firstUsableIndex(RaftLog log, @Nullable Report follower, long afterIndex) {
        return follower != null && hasSent(follower) && log.isUpgradedSince(afterIndex)
                ? Math.max(log.baseIndex(), log.configurationIndex())
                : log.baseIndex();
    }

    private static boolean hasSent(Report report) {
        return report.extension().details() == null;
    }

    /** Writes a field that has no use, but that release 0.8.0 expects. */
    static void writeReserved(Encoder out) {
        LogPosition.NONE.write(out);
    }

    static Decoder skipReserved(Decoder in) {
        var _ = LogPosition.read(in);
        return in;
    }

    static void writeDetails(@Nullable ReportDetails details, Encoder out) {
        out.putByte(details == null ? LEVEL_WITHOUT_DETAILS : LEVEL);
        if (details != null) {
            details.write(out);
        }
    }

    /** Returns null for a report of release 0.8.0. */
    static @Nullable ReportDetails readDetails(Decoder in) {
        return in.getByte() >= LEVEL ? ReportDetails.read(in) : null;
    }

    /** Reads a message for which release 0.8.0 sends no fields. */
    static Continue readContinue(Decoder in) {
        return in.hasRemaining() ? Continue.read(in) : new Continue(LogPosition.NONE, false);
    }
}
