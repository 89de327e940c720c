package carousel.blocks.internal.raft.log;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The content of a log entry: one byte for the type, then the fields. */
public sealed interface Payload
        permits Payload.Command, Payload.CommandReference, Payload.Members, Payload.AddressChange, VoterConfiguration {
    /** An estimate of the heap that an entry occupies in addition to the bytes of its command. */
    int OVERHEAD_BYTES = 128;

    /**
     * Identifies a command. Only messages on the ring contain this type: it stands for a command that all members
     * have received.
     *
     * @param process the sender's random process number
     * @param number counts the sender's commands from 1
     * @param isFirst whether the sender has given up on all earlier commands that have not been applied
     */
    record CommandReference(long process, long incarnation, long number, boolean isFirst) implements Payload {
        @Override
        public void write(Encoder out) {
            writeFields(out.putByte(1));
        }

        void writeFields(Encoder out) {
            out.putLong(process).putLong(incarnation).putLong(number).putBoolean(isFirst);
        }

        static CommandReference readFields(Decoder in) {
            return new CommandReference(in.getLong(), in.getLong(), in.getLong(), in.getBoolean());
        }
    }

    /** A command for the state machine. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record Command(CommandReference id, byte[] bytes) implements Payload {
        @Override
        public int sizeBytes() {
            return OVERHEAD_BYTES + bytes.length;
        }

        @Override
        public void write(Encoder out) {
            writeFields(out.putByte(0));
        }

        public void writeFields(Encoder out) {
            id.writeFields(out);
            out.putBytes(bytes);
        }

        public static Command readFields(Decoder in) {
            return new Command(CommandReference.readFields(in), in.getBytes());
        }
    }

    /** The members of the group, each with its random process number (Z-13). */
    record Members(NavigableMap<GroupMember, Long> processes) implements Payload {
        @Override
        public int sizeBytes() {
            return OVERHEAD_BYTES + 64 * processes.size();
        }

        @Override
        public void write(Encoder out) {
            out.putByte(2)
                    .putList(
                            processes.entrySet(),
                            (member, to) -> Addresses.write(to, member.getKey()).putLong(member.getValue()));
        }

        static Members readFields(Decoder in) {
            NavigableMap<GroupMember, Long> processes = new TreeMap<>();
            in.getList(from -> Map.entry(Addresses.read(from), from.getLong()))
                    .forEach(member -> processes.put(member.getKey(), member.getValue()));
            return new Members(processes);
        }
    }

    /**
     * New addresses (Z-17). The entry is encoded as a command of process 0, which is never a member.
     */
    record AddressChange(NodeAddresses addresses) implements Payload {
        private static final CommandReference ID = new CommandReference(0, 0, 1, false);

        @Override
        public int sizeBytes() {
            return OVERHEAD_BYTES * (1 + addresses.byNode().size());
        }

        @Override
        public void write(Encoder out) {
            Encoder content = new Encoder();
            addresses.write(content);
            new Command(ID, content.toArray()).write(out);
        }

        private static Payload decodeIfOne(Command command) {
            return command.id().process() == 0 && command.id().equals(ID)
                    ? new AddressChange(NodeAddresses.read(new Decoder(command.bytes())))
                    : command;
        }
    }

    /** Returns an estimate of the heap that the entry occupies. */
    default int sizeBytes() {
        return OVERHEAD_BYTES;
    }

    void write(Encoder out);

    static Payload read(Decoder in) {
        int type = in.getByte();
        return switch (type) {
            case 0 -> AddressChange.decodeIfOne(Command.readFields(in));
            case 1 -> CommandReference.readFields(in);
            case 2 -> Members.readFields(in);
            case 3 -> VoterConfiguration.readFields(in);
            default -> throw new IllegalArgumentException("A log entry has the unknown type " + type + ".");
        };
    }
}
