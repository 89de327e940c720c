package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.message.Envelope;
import carousel.blocks.internal.raft.message.RaftMessage;
import carousel.blocks.internal.raft.stream.PeerConnection;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends messages in datagrams to their recipients, or over the ring to all members. {@link Route} chooses which. */
final class RaftOutbox {
    /** The time for which an append or a notice of a commit waits to be combined with the next. */
    static final long DEFERRAL_MILLIS = 8;

    private static final Logger LOG = LoggerFactory.getLogger(RaftOutbox.class);

    /** The counts of undelivered messages are reset after this long without any delivery, in case some were lost. */
    private static final int MAX_STALLED_TICKS = 10 * Engine.TICKS_PER_SECOND;

    /** More than a member's pending answers and chunks, so only a member that receives nothing ever reaches it. */
    private static final int MAX_BACKLOG_BYTES = 8 << 20;

    private final Consensus consensus;
    private final Runnable onSendFailure;
    private final Map<GroupMember, PeerConnection> connections = new TreeMap<>();

    /** The messages that this member has sent to itself in place of a datagram. */
    private final Deque<Envelope> loopback = new ArrayDeque<>();

    /**
     * The messages that the ring has not delivered back yet. Senders limit these counts, which bounds the memory of a
     * stalled ring and makes batches grow with the load.
     */
    private final Map<RaftMessage.Type, Integer> undelivered = new EnumMap<>(RaftMessage.Type.class);

    /** The members whose queued messages may all wait, with the size of those messages. */
    private final Map<GroupMember, Integer> deferredBytes = new HashMap<>();

    private boolean isReleaseScheduled;
    private boolean isPollScheduled;
    private int lastStreamId;
    private int stalledTicks;

    /** @param onSendFailure runs on the protocol thread some time after the ring has rejected a message */
    RaftOutbox(Consensus consensus, Runnable onSendFailure) {
        this.consensus = consensus;
        this.onSendFailure = onSendFailure;
    }

    /** Sends a message in datagrams to some members, which may include this one. */
    void send(Collection<GroupMember> recipients, Envelope envelope) {
        recipients.forEach(deferredBytes::remove);
        queue(recipients, envelope);
    }

    /**
     * Sends a message to other members within {@link #DEFERRAL_MILLIS}, so that it shares its datagrams with later ones.
     */
    void sendLater(Collection<GroupMember> recipients, Envelope envelope, int sizeBytes) {
        for (GroupMember recipient : recipients) {
            PeerConnection connection = connections.get(recipient);
            boolean mayWait = connection != null && (deferredBytes.containsKey(recipient) || !connection.hasUnsent());
            if (mayWait
                    && deferredBytes.merge(recipient, sizeBytes, Integer::sum)
                            > consensus.limits().streamWindowBytes()) {
                deferredBytes.remove(recipient);
            }
        }
        queue(recipients, envelope);
        if (!isReleaseScheduled) {
            isReleaseScheduled = true;
            consensus.schedule(DEFERRAL_MILLIS, () -> {
                isReleaseScheduled = false;
                deferredBytes.clear();
            });
        }
    }

    private void queue(Collection<GroupMember> recipients, Envelope envelope) {
        forEachConnection(recipients, envelope, (connection, bytes) -> {
            if (connection.backlogBytes() < MAX_BACKLOG_BYTES) {
                connection.send(bytes);
            }
        });
    }

    /** Sends a short message in single datagrams, whatever the route. The caller repeats it if necessary. */
    void sendOnce(Collection<GroupMember> recipients, Envelope envelope) {
        forEachConnection(recipients, envelope, PeerConnection::sendOnce);
    }

    private void forEachConnection(
            Collection<GroupMember> recipients, Envelope envelope, BiConsumer<PeerConnection, ByteBuffer> action) {
        ByteBuffer bytes = null;
        for (GroupMember recipient : recipients) {
            if (recipient.equals(consensus.address())) {
                loopback.add(envelope);
                continue;
            }
            PeerConnection connection = connection(recipient);
            if (connection != null) {
                bytes = bytes == null ? envelope.encode() : bytes;
                action.accept(connection, bytes);
            }
        }
    }

    /**
     * Returns the connection to a member, or null. Only a report on the ring introduces a process, so a datagram of a
     * process that has left the group is never accepted, however late it is. Z-10 relies on that.
     */
    private @Nullable PeerConnection connection(GroupMember address) {
        Peer peer = consensus.peers().get(address);
        if (peer == null || !peer.hasDatagrams()) {
            return null;
        }
        PeerConnection connection = connections.get(address);
        if (connection == null || connection.process() != peer.process()) {
            connection = new PeerConnection(
                    new PeerConnection.Local(
                            consensus.process(), consensus.limits().streamWindowBytes(), () -> ++lastStreamId),
                    peer.process(),
                    datagram -> consensus.host().session().sendDatagram(address, datagram));
            connections.put(address, connection);
        }
        return connection;
    }

    /** Returns the bytes that wait because a member confirms its datagrams too slowly or not at all. */
    long backlogBytes(GroupMember address) {
        PeerConnection connection = connections.get(address);
        return connection == null ? 0 : connection.backlogBytes();
    }

    /** Returns a number that changes whenever a member shows that it has received this member's receipts. */
    long progress(GroupMember address) {
        PeerConnection connection = connections.get(address);
        return connection == null ? 0 : connection.progress();
    }

    /** Passes on the messages that a datagram completes. Returns false if messages to its sender were lost. */
    boolean received(GroupMember sender, ByteBuffer datagram, Consumer<ByteBuffer> receiver) {
        PeerConnection connection = connection(sender);
        return connection == null || connection.received(datagram, receiver);
    }

    boolean hasLoopback() {
        return !loopback.isEmpty();
    }

    Envelope takeLoopback() {
        return loopback.remove();
    }

    /** Sends the queued messages. Those of one batch of calls share their datagrams. */
    void flush() {
        // Each voter has a window. The others share one, or many satellites would multiply the token's delay.
        int busyOthers = 0;
        for (Map.Entry<GroupMember, PeerConnection> entry : connections.entrySet()) {
            busyOthers += entry.getValue().isSending() && !consensus.isOnVoter(entry.getKey()) ? 1 : 0;
        }
        boolean needsPolling = false;
        for (Map.Entry<GroupMember, PeerConnection> entry : connections.entrySet()) {
            PeerConnection connection = entry.getValue();
            if (!deferredBytes.containsKey(entry.getKey())) {
                connection.flush(busyOthers <= 1 || consensus.isOnVoter(entry.getKey()) ? 1 : busyOthers);
            }
            needsPolling |= connection.needsPolling();
        }
        if (needsPolling && !isPollScheduled) {
            isPollScheduled = true;
            consensus.schedule(PeerConnection.POLL_MILLIS, () -> {
                isPollScheduled = false;
                connections.values().forEach(PeerConnection::poll);
            });
        }
    }

    void membershipChanged() {
        connections.keySet().retainAll(consensus.peers().addresses());
    }

    // ---- The ring

    /** Sends a message over the ring, whatever the route. */
    void multicast(Envelope envelope) {
        undelivered.merge(envelope.message().type(), 1, Integer::sum);
        consensus.host().session().send(envelope.encode(), failure -> {
            LOG.debug(
                    "Group {}: a message was not sent: {}", consensus.settings().group(), failure.toString());
            // The delay keeps a full send queue from causing a busy loop.
            consensus.schedule(Engine.TICK_MILLIS, onSendFailure);
        });
    }

    /** Returns how many messages of a type are on their way round the ring. */
    int undelivered(RaftMessage.Type type) {
        return undelivered.getOrDefault(type, 0);
    }

    void delivered(RaftMessage.Type type) {
        undelivered.computeIfPresent(type, (key, count) -> count > 1 ? count - 1 : null);
        stalledTicks = 0;
    }

    /** Stops waiting for the messages on the ring, because some may have been lost. */
    void reset() {
        undelivered.clear();
        stalledTicks = 0;
    }

    boolean isEmpty() {
        return undelivered.isEmpty();
    }

    void tick() {
        stalledTicks = undelivered.isEmpty() ? 0 : stalledTicks + 1;
        if (stalledTicks > MAX_STALLED_TICKS) {
            reset();
        }
    }

    boolean isRingStalled() {
        return stalledTicks > 1;
    }
}
