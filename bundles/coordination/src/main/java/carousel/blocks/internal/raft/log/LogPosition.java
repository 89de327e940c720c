package carousel.blocks.internal.raft.log;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;

/** The end of a log. The greater position belongs to the more up-to-date log (Z-3). */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
    public static final LogPosition NONE = new LogPosition(0, 0);

    @Override
    public int compareTo(LogPosition other) {
        return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
    }

    public boolean isAfter(LogPosition other) {
        return compareTo(other) > 0;
    }

    public void write(Encoder out) {
        out.putLong(term).putLong(index);
    }

    public static LogPosition read(Decoder in) {
        return new LogPosition(in.getLong(), in.getLong());
    }
}
