package carousel.blocks.internal.replication.message;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.log.Addresses;
import carousel.blocks.internal.replication.log.LogPosition;
import carousel.text.wire.Decoder;
import carousel.text.wire.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message of release 0.2.0's protocol: one byte for the kind, then the fields, big-endian. */
public sealed interface Release02Message {
    /** The sender of commands: a member, and a number that distinguishes it from earlier ones with its address. */
    record Author(GroupMember member, long number) {}

    /** Starts an exchange by requesting the version of every member's state. */
    record Begin(long number) implements Release02Message {
        @Override
        public ByteBuffer encode() {
            return new Encoder(9).putByte(0).putLong(number).toBuffer();
        }
    }

    /**
     * Reports the version of the sender's state.
     *
     * @param isUpgraded whether the sender runs a later release. It adds a byte, which release 0.2.0 ignores
     */
    record Have(GroupMember initiator, long number, LogPosition position, long clockMillis, boolean isUpgraded)
            implements Release02Message {
        @Override
        public ByteBuffer encode() {
            Encoder out = Addresses.write(new Encoder(42).putByte(1), initiator).putLong(number);
            position.write(out);
            out.putLong(clockMillis);
            return (isUpgraded ? out.putByte(1) : out).toBuffer();
        }
    }

    /** Carries the newest state, and the number of each author's last applied command. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record Transfer(GroupMember initiator, long number, LogPosition position, Map<Author, Long> applied, byte[] bytes)
            implements Release02Message {
        @Override
        public ByteBuffer encode() {
            Encoder out =
                    Addresses.write(new Encoder(256).putByte(2), initiator).putLong(number);
            position.write(out);
            out.putList(
                    applied.entrySet(),
                    (entry, to) -> Addresses.write(to, entry.getKey().member())
                            .putLong(entry.getKey().number())
                            .putLong(entry.getValue()));
            return concatenate(out, ByteBuffer.wrap(bytes));
        }
    }

    /** Carries a command. Each author numbers its commands consecutively from 1. */
    record Command(long author, long number, ByteBuffer bytes) implements Release02Message {
        @Override
        public ByteBuffer encode() {
            return concatenate(new Encoder(17).putByte(3).putLong(author).putLong(number), bytes.duplicate());
        }
    }

    /** Confirms that the sender has received all commands up to a stamp. */
    record Received(long stamp) implements Release02Message {
        @Override
        public ByteBuffer encode() {
            return new Encoder(9).putByte(4).putLong(stamp).toBuffer();
        }
    }

    ByteBuffer encode();

    private static ByteBuffer concatenate(Encoder header, ByteBuffer body) {
        ByteBuffer fields = header.toBuffer();
        return ByteBuffer.allocate(fields.remaining() + body.remaining())
                .put(fields)
                .put(body)
                .flip();
    }

    /** Decodes a message. Returns null if it is malformed, because any client can join the group and send to it. */
    static @Nullable Release02Message decode(ByteBuffer message) {
        Decoder in = new Decoder(message);
        try {
            return switch (in.getByte()) {
                case 0 -> new Begin(in.getLong());
                case 1 ->
                    new Have(Addresses.read(in), in.getLong(), LogPosition.read(in), in.getLong(), in.hasRemaining());
                case 2 -> readTransfer(in);
                case 3 -> new Command(in.getLong(), in.getLong(), in.rest());
                case 4 -> new Received(in.getLong());
                default -> null;
            };
        } catch (BufferUnderflowException e) {
            return null;
        }
    }

    private static Transfer readTransfer(Decoder in) {
        GroupMember initiator = Addresses.read(in);
        long number = in.getLong();
        LogPosition position = LogPosition.read(in);
        Map<Author, Long> applied = new HashMap<>();
        in.getList(from -> Map.entry(new Author(Addresses.read(from), from.getLong()), from.getLong()))
                .forEach(entry -> applied.put(entry.getKey(), entry.getValue()));
        return new Transfer(
                initiator, number, position, applied, in.getRaw(in.rest().remaining()));
    }
}
