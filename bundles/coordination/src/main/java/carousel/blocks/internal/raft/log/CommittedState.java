package carousel.blocks.internal.raft.log;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.log.Payload.Members;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The protocol's own replicated state at the commit index: the configuration, the addresses, the members'
 * sessions (Z-13) and the checksums (Z-20). It is the first chunk of every snapshot. Like the state machine, it depends
 * only on the committed entries, so all members decide alike whether a command is applied.
 */
public final class CommittedState {
    /** Departed sessions are remembered so that a returning member learns which of its commands were applied. */
    private static final int MAX_DEPARTED = 1024;

    private static final long CHECKSUM_MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    /** What the group knows about one process. */
    public static final class Session {
        final long process;
        public final ReplicaMember member;

        /** The incarnation from which {@link #lastNumber} has been tracked without interruption. */
        public final long firstIncarnation;

        public long lastNumber;

        Session(long process, ReplicaMember member, long firstIncarnation, long lastNumber) {
            this.process = process;
            this.member = member;
            this.firstIncarnation = firstIncarnation;
            this.lastNumber = lastNumber;
        }

        private void write(Encoder out) {
            Addresses.write(out.putLong(process), member.address())
                    .putLong(member.incarnation())
                    .putLong(firstIncarnation)
                    .putLong(lastNumber);
        }

        private static Session read(Decoder in) {
            return new Session(
                    in.getLong(), new ReplicaMember(Addresses.read(in), in.getLong()), in.getLong(), in.getLong());
        }
    }

    private long term;
    private long index;
    private VoterConfiguration configuration = VoterConfiguration.NONE;

    private NodeAddresses addresses = NodeAddresses.NONE;
    private TermHistory history = TermHistory.EMPTY;

    /**
     * Covers the entries from the start of the last entry's term. It is 0, and thus unknown, after a snapshot of
     * release 0.3.0. Starting again with each term makes it known on all members without any further agreement.
     */
    private long checksum;

    /** The current members by process number, in the order of their addresses. */
    private Map<Long, Session> sessions = new LinkedHashMap<>();

    private final Map<Long, Session> departed = new LinkedHashMap<>();

    public CommittedState(LogPosition position) {
        term = position.term();
        index = position.index();
    }

    public long index() {
        return index;
    }

    public LogPosition position() {
        return new LogPosition(term, index);
    }

    /** Returns the revision of the last entry. */
    public long revision() {
        return configuration.revisions().at(index);
    }

    public VoterConfiguration configuration() {
        return configuration;
    }

    /** Returns the session of a current member, or null. */
    public @Nullable Session session(long process) {
        return sessions.get(process);
    }

    /** Returns the session of a current or departed member, or null. */
    public @Nullable Session latestSession(long process) {
        Session current = sessions.get(process);
        return current != null ? current : departed.get(process);
    }

    public List<ReplicaMember> members() {
        return sessions.values().stream().map(session -> session.member).toList();
    }

    public NavigableMap<GroupMember, Long> processes() {
        NavigableMap<GroupMember, Long> processes = new TreeMap<>();
        sessions.forEach((process, session) -> processes.put(session.member.address(), process));
        return processes;
    }

    public NodeAddresses addresses() {
        return addresses;
    }

    public TermHistory history() {
        return history;
    }

    /** Returns the running checksum, or 0 if it is unknown. */
    public long checksum() {
        return checksum;
    }

    /** Moves on to the next entry. One of the following methods then applies its payload. */
    public void advance(RaftEntry entry) {
        index++;
        if (entry.term() != term) {
            term = entry.term();
            history = history.with(entry, index);
            checksum = 1;
        }
        if (checksum != 0) {
            // Multiplying by an odd number loses no bit, so a difference in one entry stays visible in all later sums.
            long next = checksum * CHECKSUM_MULTIPLIER + entry.checksum();
            checksum = next == 0 ? 1 : next;
        }
    }

    public void setAddresses(NodeAddresses next) {
        addresses = next;
    }

    /** Returns the sender if the command is to be applied, or null if it is a duplicate, out of order or too late. */
    public @Nullable ReplicaMember admit(CommandReference command) {
        // The incarnation ties a command to its session: once the entry that ends the session is committed, no copy of
        // the command that is still in the network or in a leader's queue can take effect. The number makes
        // retransmissions harmless, and keeps a command from overtaking an earlier one that was lost.
        Session session = sessions.get(command.process());
        if (session == null
                || session.member.incarnation() != command.incarnation()
                || command.number() <= session.lastNumber
                || (command.number() != session.lastNumber + 1 && !command.isFirst())) {
            return null;
        }
        session.lastNumber = command.number();
        return session.member;
    }

    /** Sets the configuration. Returns whether the members changed: a new generation ends all sessions. */
    public boolean setConfiguration(VoterConfiguration next) {
        boolean endsSessions = !next.clusterId().equals(configuration.clusterId()) && !sessions.isEmpty();
        configuration = next;
        if (endsSessions) {
            sessions.clear();
            departed.clear();
        }
        return endsSessions;
    }

    /** Sets the members. Returns whether they changed. */
    public boolean setMembers(Members members) {
        if (members.processes().equals(processes())) {
            return false;
        }
        Map<Long, Session> next = new LinkedHashMap<>();
        members.processes().forEach((address, process) -> next.put(process, continueOrAdmit(address, process)));
        departed.putAll(sessions);
        sessions = next;
        Iterator<Session> oldestFirst = departed.values().iterator();
        while (departed.size() > MAX_DEPARTED) {
            oldestFirst.next();
            oldestFirst.remove();
        }
        return true;
    }

    private Session continueOrAdmit(GroupMember address, long process) {
        Session current = sessions.remove(process);
        if (current != null && current.member.address().equals(address)) {
            return current;
        }
        Session earlier = current != null ? current : departed.remove(process);
        ReplicaMember member = new ReplicaMember(address, revision());
        return earlier == null
                ? new Session(process, member, member.incarnation(), 0)
                : new Session(process, member, earlier.firstIncarnation, earlier.lastNumber);
    }

    public byte[] encode() {
        Encoder out = new Encoder(256);
        position().write(out);
        configuration.writeFields(out);
        out.putList(sessions.values(), Session::write).putList(departed.values(), Session::write);
        // A stored snapshot of release 0.3.0 ends here.
        addresses.write(out);
        history.write(out);
        return out.putLong(checksum).toArray();
    }

    public static CommittedState decode(byte[] bytes) {
        Decoder in = new Decoder(bytes);
        CommittedState committed = new CommittedState(LogPosition.read(in));
        committed.configuration = VoterConfiguration.readFields(in);
        in.getList(Session::read).forEach(session -> committed.sessions.put(session.process, session));
        in.getList(Session::read).forEach(session -> committed.departed.put(session.process, session));
        if (in.hasRemaining()) {
            committed.addresses = NodeAddresses.read(in);
            committed.history = TermHistory.read(in);
            committed.checksum = in.getLong();
        }
        return committed;
    }
}
