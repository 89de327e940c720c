package carousel.blocks.internal.replication.log;

import carousel.text.wire.Decoder;
import carousel.text.wire.Encoder;

/** An entry of the log, with the term of the leader that created it. */
public record RaftEntry(long term, Payload payload) {
    public void write(Encoder out) {
        payload.write(out.putLong(term));
    }

    public static RaftEntry read(Decoder in) {
        return new RaftEntry(in.getLong(), Payload.read(in));
    }
}
