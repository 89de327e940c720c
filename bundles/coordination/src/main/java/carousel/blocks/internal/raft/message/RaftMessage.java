package carousel.blocks.internal.raft.message;

import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.Voters;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.List;

/** The body of a message between members. {@link Envelope} adds the header. */
public sealed interface RaftMessage {
    /** The types. Their order defines their numbers on the wire, so add new ones at the end. */
    enum Type {
        REPORT,
        VOTE_REQUEST,
        VOTE,
        REQUESTS,
        APPEND,
        CATCH_UP,
        ACK,
        FETCH,
        TOO_OLD,
        READ,
        READ_REPLY,
        PULL,
        CHUNK,
        CHANGE_VOTERS,
        CONTINUE,
        HEARTBEAT,
        HEARTBEAT_REPLY,
        COMMIT,
        CHANGE_ADDRESSES,
        RAISE_REVISIONS
    }

    Type type();

    void write(Encoder out);

    /** Returns an upper estimate of the size of the variable part, which saves copying a large message. */
    default int expectedBytes() {
        return 0;
    }

    /**
     * Describes the sender. It is sent after each membership change, and when the sender's role changes.
     *
     * @param process a random number that distinguishes the sender from earlier processes with the same address
     * @param identity see Z-1; 0 while the sender is still reading its disk
     * @param configured the voters in the sender's settings
     * @param configuration the latest one in the sender's log
     * @param isCaughtUp whether the sender has reached the end of the leader's log in this term
     * @param isOverloaded whether the sender accepts no entries, because its state machine or disk is far behind
     */
    record Report(
            long process,
            long identity,
            Voters configured,
            VoterConfiguration configuration,
            boolean isConfigurationCommitted,
            LogPosition last,
            long commitIndex,
            boolean isLeader,
            boolean isCaughtUp,
            boolean isOverloaded,
            long clockMillis,
            ReportExtension extension)
            implements RaftMessage {
        @Override
        public Type type() {
            return Type.REPORT;
        }

        @Override
        public void write(Encoder out) {
            configured.write(out.putLong(process).putLong(identity));
            configuration.writeFields(out);
            last.write(out.putBoolean(isConfigurationCommitted));
            out.putLong(commitIndex).putBoolean(isLeader).putBoolean(isCaughtUp).putBoolean(isOverloaded);
            PreviousRelease.writeReserved(out);
            extension.write(out.putLong(clockMillis));
        }

        static Report read(Decoder in) {
            return new Report(
                    in.getLong(),
                    in.getLong(),
                    Voters.read(in),
                    VoterConfiguration.readFields(in),
                    in.getBoolean(),
                    LogPosition.read(in),
                    in.getLong(),
                    in.getBoolean(),
                    in.getBoolean(),
                    in.getBoolean(),
                    PreviousRelease.skipReserved(in).getLong(),
                    ReportExtension.read(in));
        }
    }

    /**
     * Requests the votes of the given identities for a new term.
     *
     * @param isAfterLoss whether the candidate begins a new generation (Z-11)
     */
    record VoteRequest(long process, long term, LogPosition last, boolean isAfterLoss, List<Long> voters)
            implements RaftMessage {
        @Override
        public Type type() {
            return Type.VOTE_REQUEST;
        }

        @Override
        public void write(Encoder out) {
            last.write(out.putLong(process).putLong(term));
            PreviousRelease.writeReserved(out);
            out.putBoolean(isAfterLoss).putList(voters, (identity, to) -> to.putLong(identity));
        }

        static VoteRequest read(Decoder in) {
            return new VoteRequest(
                    in.getLong(),
                    in.getLong(),
                    LogPosition.read(in),
                    PreviousRelease.skipReserved(in).getBoolean(),
                    in.getList(Decoder::getLong));
        }
    }

    /** Grants the vote of an identity to a candidate's process. */
    record Vote(long candidate, long term, long identity) implements RaftMessage {
        @Override
        public Type type() {
            return Type.VOTE;
        }

        @Override
        public void write(Encoder out) {
            out.putLong(candidate).putLong(term).putLong(identity);
        }
    }

    /** Carries the sender's commands to the leader. On the ring all members receive them, so the leader only names them. */
    record Requests(List<Command> commands) implements RaftMessage {
        @Override
        public Type type() {
            return Type.REQUESTS;
        }

        @Override
        public int expectedBytes() {
            int bytes = 0;
            for (Command command : commands) {
                bytes += 32 + command.bytes().length;
            }
            return bytes;
        }

        @Override
        public void write(Encoder out) {
            out.putList(commands, Command::writeFields);
        }
    }

    /**
     * Carries the leader's entries that follow a position.
     *
     * @param recipient the process whose {@link Fetch} this answers, or 0 for new entries
     * @param isLast whether this message completes that answer
     */
    record Append(
            LogPosition previous,
            List<RaftEntry> entries,
            long commitIndex,
            long lastIndex,
            long recipient,
            boolean isLast)
            implements RaftMessage {
        @Override
        public Type type() {
            return recipient == 0 ? Type.APPEND : Type.CATCH_UP;
        }

        @Override
        public int expectedBytes() {
            int bytes = 0;
            for (RaftEntry entry : entries) {
                bytes += 40 + (entry.payload() instanceof Command command ? command.bytes().length : 0);
            }
            return bytes;
        }

        @Override
        public void write(Encoder out) {
            previous.write(out);
            out.putList(entries, RaftEntry::write)
                    .putLong(commitIndex)
                    .putLong(lastIndex)
                    .putLong(recipient)
                    .putBoolean(isLast);
        }

        static Append read(Decoder in) {
            return new Append(
                    LogPosition.read(in),
                    in.getList(RaftEntry::read),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getBoolean());
        }
    }

    /** States that the sender's durable log equals the leader's up to an index (Z-5). */
    record Ack(long identity, long index) implements RaftMessage {
        @Override
        public Type type() {
            return Type.ACK;
        }

        @Override
        public void write(Encoder out) {
            out.putLong(identity).putLong(index);
        }
    }

    /** Requests the entries after an index from the leader. */
    record Fetch(long process, long afterIndex) implements RaftMessage {
        @Override
        public Type type() {
            return Type.FETCH;
        }

        @Override
        public void write(Encoder out) {
            out.putLong(process).putLong(afterIndex);
        }
    }

    /** Answers a {@link Fetch} for discarded entries. The recipient needs a snapshot of at least the given index. */
    record TooOld(long recipient, long minIndex) implements RaftMessage {
        @Override
        public Type type() {
            return Type.TOO_OLD;
        }

        @Override
        public void write(Encoder out) {
            out.putLong(recipient).putLong(minIndex);
        }
    }

    /** Requests the voters' terms and the leader's last index for a read barrier (Z-14). */
    record Read(long process, long number) implements RaftMessage {
        @Override
        public Type type() {
            return Type.READ;
        }

        @Override
        public void write(Encoder out) {
            out.putLong(process).putLong(number);
        }
    }

    /**
     * Answers a {@link Read}.
     *
     * @param configuration the leader's latest configuration; other senders pass {@link VoterConfiguration#NONE}
     */
    record ReadReply(Read read, long identity, long lastIndex, VoterConfiguration configuration)
            implements RaftMessage {
        @Override
        public Type type() {
            return Type.READ_REPLY;
        }

        @Override
        public void write(Encoder out) {
            read.write(out);
            configuration.writeFields(out.putLong(identity).putLong(lastIndex));
        }
    }

    /**
     * Starts or continues a state transfer.
     *
     * @param donor the process that is to send its snapshot
     * @param isStart whether this is the first message of the transfer
     * @param creditBytes the donor may send chunks until it has sent this many bytes in total
     */
    record Pull(long transfer, long donor, boolean isStart, long minIndex, long creditBytes) implements RaftMessage {
        @Override
        public Type type() {
            return Type.PULL;
        }

        @Override
        public void write(Encoder out) {
            out.putLong(transfer)
                    .putLong(donor)
                    .putBoolean(isStart)
                    .putLong(minIndex)
                    .putLong(creditBytes);
        }
    }

    /** A part of a snapshot. Number 0 holds the {@code CommittedState}, and the last chunk is empty. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record Chunk(long transfer, int number, boolean isLast, byte[] bytes) implements RaftMessage {
        /** Returns the credit that this chunk uses. */
        public int sizeBytes() {
            return Payload.OVERHEAD_BYTES + bytes.length;
        }

        @Override
        public Type type() {
            return Type.CHUNK;
        }

        @Override
        public int expectedBytes() {
            return bytes.length;
        }

        @Override
        public void write(Encoder out) {
            out.putLong(transfer).putInt(number).putBoolean(isLast).putBytes(bytes);
        }
    }

    /** Requests that the leader add or remove a voter, provided that the configuration still has this version. */
    record ChangeVoters(int node, boolean isAddition, int version) implements RaftMessage {
        @Override
        public Type type() {
            return Type.CHANGE_VOTERS;
        }

        @Override
        public void write(Encoder out) {
            out.putInt(node).putBoolean(isAddition).putInt(version);
        }
    }

    /**
     * Announces that the application accepts the loss of acknowledged commands (Z-11).
     *
     * @param newest the end of the newest log that the sender has seen during its call. An older log must not continue
     * @param isEmptyStart whether the application has requested an empty state instead (Z-9)
     */
    record Continue(LogPosition newest, boolean isEmptyStart) implements RaftMessage {
        @Override
        public Type type() {
            return Type.CONTINUE;
        }

        @Override
        public void write(Encoder out) {
            newest.write(out);
            out.putBoolean(isEmptyStart);
        }

        static Continue read(Decoder in) {
            return new Continue(LogPosition.read(in), in.getBoolean());
        }
    }

    /**
     * Tests the leader (Z-19), and requests a lease (Z-18).
     *
     * @param number rises with each heartbeat of the sender
     * @param incarnation the sender's session, 0 if it has none, or {@link #FAREWELL}
     */
    record Heartbeat(long number, long incarnation) implements RaftMessage {
        /** States that the sender has given up its lease and is leaving the process group. */
        public static final long FAREWELL = -1;

        @Override
        public Type type() {
            return Type.HEARTBEAT;
        }

        @Override
        public void write(Encoder out) {
            out.putLong(number).putLong(incarnation);
        }
    }

    /**
     * Answers a {@link Heartbeat}, and thereby confirms that the sender has entered no later term.
     *
     * @param leaseMillis the lease that the leader grants, or 0
     * @param configuration the leader's latest configuration; other senders pass {@link VoterConfiguration#NONE}
     */
    record HeartbeatReply(long number, long identity, long leaseMillis, Commit commit, VoterConfiguration configuration)
            implements RaftMessage {
        @Override
        public Type type() {
            return Type.HEARTBEAT_REPLY;
        }

        @Override
        public void write(Encoder out) {
            commit.write(out.putLong(number).putLong(identity).putLong(leaseMillis));
            configuration.writeFields(out);
        }
    }

    /** States the sender's commit index, and its running checksum there or 0 (Z-20). */
    record Commit(long index, long checksum) implements RaftMessage {
        @Override
        public Type type() {
            return Type.COMMIT;
        }

        @Override
        public void write(Encoder out) {
            out.putLong(index).putLong(checksum);
        }
    }

    /** Requests that the leader log these addresses, provided that its log has only earlier versions (Z-17). */
    record ChangeAddresses(NodeAddresses addresses) implements RaftMessage {
        @Override
        public Type type() {
            return Type.CHANGE_ADDRESSES;
        }

        @Override
        public void write(Encoder out) {
            addresses.write(out);
        }
    }

    /** Requests that the leader raise the base of the revisions, unless it exceeds this number already (Z-15). */
    record RaiseRevisions(long minimum) implements RaftMessage {
        @Override
        public Type type() {
            return Type.RAISE_REVISIONS;
        }

        @Override
        public void write(Encoder out) {
            out.putLong(minimum);
        }
    }

    static RaftMessage read(Type type, Decoder in) {
        return switch (type) {
            case REPORT -> Report.read(in);
            case VOTE_REQUEST -> VoteRequest.read(in);
            case VOTE -> new Vote(in.getLong(), in.getLong(), in.getLong());
            case REQUESTS -> new Requests(in.getList(Command::readFields));
            case APPEND, CATCH_UP -> Append.read(in);
            case ACK -> new Ack(in.getLong(), in.getLong());
            case FETCH -> new Fetch(in.getLong(), in.getLong());
            case TOO_OLD -> new TooOld(in.getLong(), in.getLong());
            case READ -> new Read(in.getLong(), in.getLong());
            case READ_REPLY ->
                new ReadReply(
                        new Read(in.getLong(), in.getLong()),
                        in.getLong(),
                        in.getLong(),
                        VoterConfiguration.readFields(in));
            case PULL -> new Pull(in.getLong(), in.getLong(), in.getBoolean(), in.getLong(), in.getLong());
            case CHUNK -> new Chunk(in.getLong(), in.getInt(), in.getBoolean(), in.getBytes());
            case CHANGE_VOTERS -> new ChangeVoters(in.getInt(), in.getBoolean(), in.getInt());
            case CONTINUE -> PreviousRelease.readContinue(in);
            case HEARTBEAT -> new Heartbeat(in.getLong(), in.getLong());
            case HEARTBEAT_REPLY ->
                new HeartbeatReply(
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        new Commit(in.getLong(), in.getLong()),
                        VoterConfiguration.readFields(in));
            case COMMIT -> new Commit(in.getLong(), in.getLong());
            case CHANGE_ADDRESSES -> new ChangeAddresses(NodeAddresses.read(in));
            case RAISE_REVISIONS -> new RaiseRevisions(in.getLong());
        };
    }
}
