package carousel.blocks;

import carousel.api.cpg.GroupMember;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message between members of release 0.2.0: one byte for the kind, then the fields, big-endian.
 *
 * <p>The replication engine has its own codec for these messages. This type stays because its nested records are
 * implicitly public in the released jar, so the build's API compatibility check would fail without them.
 */
sealed interface StateMessage {
    /** The size of the header that precedes a command. */
    int COMMAND_HEADER_BYTES = 1 + 2 * Long.BYTES;

    /** The sender of commands: a member and its start time, because a later process can have the same member id. */
    record Author(GroupMember member, long sinceMillis) {
        static final int BYTES = 2 * Integer.BYTES + Long.BYTES;

        void put(ByteBuffer target) {
            target.putInt(member.nodeId()).putInt(member.processId()).putLong(sinceMillis);
        }

        static Author get(ByteBuffer source) {
            return new Author(new GroupMember(source.getInt(), source.getInt()), source.getLong());
        }
    }

    /** Starts a state exchange by requesting every member's state version. Sender and number identify the exchange. */
    record Begin(long number) implements StateMessage {}

    /**
     * Reports the version (position) of the sender's state.
     *
     * @param beginner the member that started the state exchange
     * @param clockMillis the sender's wall-clock time. If no member has a state yet, the first change number is derived
     *     from the members' clocks
     */
    record Have(GroupMember beginner, long number, Position position, long clockMillis) implements StateMessage {}

    /**
     * Transfers the newest state to the members that lack it.
     *
     * @param applied for each sender of commands (author), the number of its last applied command
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record State(GroupMember beginner, long number, Position position, Map<Author, Long> applied, byte[] bytes)
            implements StateMessage {}

    /**
     * A command for the state machine.
     *
     * @param sinceMillis the sender's start time, which distinguishes it from an earlier process with the same member
     *     id
     * @param number the sender's sequence number for this command, consecutive from 1
     */
    record Command(long sinceMillis, long number, ByteBuffer bytes) implements StateMessage {}

    /** Acknowledges that the sender has received all commands up to this stamp (sequence number). */
    record Received(long stamp) implements StateMessage {}

    private static ByteBuffer buffer(int kind, int length) {
        return ByteBuffer.allocate(1 + length).put((byte) kind);
    }

    private static ByteBuffer exchange(int kind, int length, GroupMember initiator, long number, Position position) {
        return buffer(kind, 2 * Integer.BYTES + 3 * Long.BYTES + length)
                .putInt(initiator.nodeId())
                .putInt(initiator.processId())
                .putLong(number)
                .putLong(position.epoch())
                .putLong(position.stamp());
    }

    /** Encodes the message in its wire format. */
    default ByteBuffer encode() {
        if (this instanceof Begin begin) {
            return buffer(0, Long.BYTES).putLong(begin.number()).flip();
        }
        if (this instanceof Have report) {
            return exchange(1, Long.BYTES, report.beginner(), report.number(), report.position())
                    .putLong(report.clockMillis())
                    .flip();
        }
        if (this instanceof State state) {
            int length = Integer.BYTES + state.applied().size() * (Author.BYTES + Long.BYTES) + state.bytes().length;
            ByteBuffer message = exchange(2, length, state.beginner(), state.number(), state.position())
                    .putInt(state.applied().size());
            state.applied().forEach((author, number) -> {
                author.put(message);
                message.putLong(number);
            });
            return message.put(state.bytes()).flip();
        }
        if (this instanceof Command command) {
            return buffer(3, 2 * Long.BYTES + command.bytes().remaining())
                    .putLong(command.sinceMillis())
                    .putLong(command.number())
                    .put(command.bytes().duplicate())
                    .flip();
        }
        return buffer(4, Long.BYTES).putLong(((Received) this).stamp()).flip();
    }

    /** Decodes a message. Returns null if it is malformed, because any client can join the group and send to it. */
    static @Nullable StateMessage decode(ByteBuffer message) {
        ByteBuffer bytes = message.slice();
        try {
            return switch (bytes.get()) {
                case 0 -> new Begin(bytes.getLong());
                case 1 -> new Have(member(bytes), bytes.getLong(), position(bytes), bytes.getLong());
                case 2 -> new State(member(bytes), bytes.getLong(), position(bytes), applied(bytes), rest(bytes));
                case 3 ->
                    new Command(bytes.getLong(), bytes.getLong(), bytes.slice().asReadOnlyBuffer());
                case 4 -> new Received(bytes.getLong());
                default -> null;
            };
        } catch (BufferUnderflowException e) {
            return null;
        }
    }

    private static GroupMember member(ByteBuffer bytes) {
        return new GroupMember(bytes.getInt(), bytes.getInt());
    }

    private static Position position(ByteBuffer bytes) {
        return new Position(bytes.getLong(), bytes.getLong());
    }

    private static Map<Author, Long> applied(ByteBuffer bytes) {
        Map<Author, Long> applied = new HashMap<>();
        for (int count = bytes.getInt(); count > 0; count--) {
            applied.put(Author.get(bytes), bytes.getLong());
        }
        return applied;
    }

    private static byte[] rest(ByteBuffer bytes) {
        byte[] rest = new byte[bytes.remaining()];
        bytes.get(rest);
        return rest;
    }
}
