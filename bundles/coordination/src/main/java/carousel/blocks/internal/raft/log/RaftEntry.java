package carousel.blocks.internal.raft.log;

import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.zip.CRC32C;

/** An entry of the log, with the term of the leader that created it. */
public record RaftEntry(long term, Payload payload) {
    /** Returns a checksum that is equal on all members that have this entry (Z-20). */
    public long checksum() {
        CRC32C crc = new CRC32C();
        if (payload instanceof Command command) { // Encoding a command would copy its bytes.
            crc.update(command.bytes());
            return (crc.getValue() * 31 + command.id().process()) * 31
                    + command.id().number();
        }
        Encoder out = new Encoder(payload.sizeBytes());
        write(out);
        crc.update(out.toBuffer());
        return crc.getValue();
    }

    public void write(Encoder out) {
        payload.write(out.putLong(term));
    }

    public static RaftEntry read(Decoder in) {
        return new RaftEntry(in.getLong(), Payload.read(in));
    }
}
