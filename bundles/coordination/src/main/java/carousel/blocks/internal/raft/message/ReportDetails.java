package carousel.blocks.internal.raft.message;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;

/**
 * The fields of a report that release 0.8.0 does not send.
 *
 * @param cluster the name of the sender's cluster (Z-22)
 * @param heapBytes the sender's maximum heap, from which the default limit of the state follows
 * @param hasSeenState whether the sender's process has had a state, or has met a member with one (Z-9)
 * @param isCopyPartial whether the sender has received only a part of the state so far (Z-11)
 */
public record ReportDetails(String cluster, long heapBytes, boolean hasSeenState, boolean isCopyPartial) {
    void write(Encoder out) {
        out.putString(cluster).putLong(heapBytes).putBoolean(hasSeenState).putBoolean(isCopyPartial);
    }

    static ReportDetails read(Decoder in) {
        return new ReportDetails(in.getString(), in.getLong(), in.getBoolean(), in.getBoolean());
    }
}
