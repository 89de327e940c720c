package carousel.common.group;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.PendingRequests;
import carousel.api.cpg.SendQueue;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.process.ThreadPools;
import carousel.common.crypto.AesGcm;
import carousel.common.log.Futures;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends requests to the same service on other nodes, through an internal process group, and collects the replies. A
 * node that hangs delays only its own replies. Thread-safe. The messages are specified in services/cpg/spec/trust.md.
 *
 * <p>Without a key, every participant of the group is a peer, so the ring authenticates it. Such a group is silent
 * between calls, and must send logs and commands through {@link EncryptedCalls}.
 *
 * <p>With a key, all messages are encrypted. A member becomes a peer by returning the random challenge that was sent
 * when it joined. Its later messages are accepted only with the same incarnation and increasing numbers, so a recorded
 * message cannot be replayed, even after a restart. A node challenges a new member before it answers that member's
 * challenge, so every peer receives this node's proof before its first request.
 */
public final class PeerGroup implements AutoCloseable {
    private static final int CHALLENGE = 1;
    private static final int PROOF = 2;
    private static final int REQUEST = 3;
    private static final int REPLY = 4;

    /** Receives the events in delivery order. Its methods must not block. */
    public interface Handler {
        /**
         * Handles a request, without a lock of the group being held.
         *
         * @param reply may be called later, on any thread
         */
        void requested(GroupMember sender, ByteBuffer request, Consumer<PeerReply> reply);

        /** Reports a new peer, which may be this node. The group's lock is held. */
        default void joined(GroupMember peer) {}

        /** Reports a lost peer. If this node's session ends, all peers are lost. The group's lock is held. */
        default void left(GroupMember peer) {}

        /** Reports a message that was not encrypted with the group's key. The group's lock is held. */
        default void rejected(GroupMember sender) {}

        /** Reports that this node has lost its session and will join again. */
        default void sessionEnded(String reason) {}
    }

    /** Identifies a message uniquely, also across restarts. */
    private record Stamp(long incarnation, long number) {
        static Stamp read(Decoder bytes) {
            return new Stamp(bytes.getLong(), bytes.getLong());
        }

        Encoder write(Encoder out) {
            return out.putLong(incarnation).putLong(number);
        }
    }

    private record Request(Stamp stamp, ByteBuffer content) {}

    private final @Nullable AesGcm key;
    private final Handler handler;
    private final Logger log;
    private final RandomGenerator random;
    private final long incarnation;
    private final AtomicInteger unsent = new AtomicInteger();

    /** Its lock is taken while this object's is held, so a joiner must not call this object. */
    private final RejoiningSession group;

    // All guarded by this.
    private final Map<GroupMember, Long> challenged = new HashMap<>();
    /** The peers, each with the stamp of its last message if the group has a key. */
    private final SortedMap<GroupMember, Stamp> peers = new TreeMap<>();

    /** The value of {@link #admissions} with which each peer was admitted. */
    private final Map<GroupMember, Long> admittedAt = new HashMap<>();

    private final PendingRequests<GroupMember, PeerReply> calls = new PendingRequests<>(Runnable::run);
    private @Nullable CpgSession session;
    private @Nullable SendQueue sendQueue;
    private long sent;
    private long admissions;

    /** @param key the key that a member needs to become a peer, or null to accept every participant */
    public PeerGroup(@Nullable AesGcm key, Handler handler, RejoiningSession.Scheduler rejoins, Logger log) {
        this.key = key;
        this.handler = handler;
        this.log = log;
        group = new RejoiningSession(new Events(), rejoins, log);
        // Only challenges must be unpredictable, and loading the security providers would slow down every start.
        random = key == null ? new Random() : new SecureRandom();
        // A message thus begins with a byte of at least 128, which tells it apart from other formats in its group.
        incarnation = random.nextLong() | Long.MIN_VALUE;
    }

    /**
     * Joins the group, and joins it again whenever the session ends.
     *
     * @param joiner calls {@code Cpg.join} for an internal group with the listener that it is given
     */
    public void join(Function<GroupListener, CpgSession> joiner) {
        group.join(joiner);
    }

    /** Runs a task later on the shared threads. This is a scheduler for services that have none of their own. */
    public static void runLater(Runnable task, long delayNanos) {
        CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, ThreadPools.shared())
                .execute(task);
    }

    /** Returns the peers, including this node, in ascending order. */
    public synchronized List<GroupMember> peers() {
        return List.copyOf(peers.keySet());
    }

    /** Returns this node's identity in the group, or null while it is not a peer itself. */
    public synchronized @Nullable GroupMember self() {
        return session != null && peers.containsKey(session.self()) ? session.self() : null;
    }

    /** Returns whether the ring has yet to accept a message of this node. */
    public boolean isSending() {
        return unsent.get() > 0;
    }

    /** Sends a request without waiting for replies. */
    public void sendOneWay(Collection<GroupMember> receivers, ByteBuffer request) {
        call(receivers, request).close();
    }

    /** Sends a request, unless it has no receivers. Does not block. */
    public synchronized Call call(Collection<GroupMember> receivers, ByteBuffer request) {
        if (receivers.isEmpty()) {
            sent++;
        } else {
            send(new Encoder().putInt(REQUEST).putBytes(encode(receivers)).putRaw(array(request)));
        }
        Call call = new Call(sent, receivers);
        calls.expect(sent, receivers);
        return call;
    }

    /** Returns the current point in the sequence of admissions, for {@link #callIfConnectedSince}. */
    public synchronized long mark() {
        return admissions;
    }

    /** Works like {@link #call} if every receiver has been a peer ever since the mark, and otherwise returns null. */
    public synchronized @Nullable Call callIfConnectedSince(
            long mark, Collection<GroupMember> receivers, ByteBuffer request) {
        return receivers.stream().allMatch(peer -> admittedAt.getOrDefault(peer, Long.MAX_VALUE) <= mark)
                ? call(receivers, request)
                : null;
    }

    /** A request that accepts replies until it is closed. */
    public final class Call implements AutoCloseable {
        private final long number;
        private final List<GroupMember> receivers;
        private final PendingRequests<GroupMember, PeerReply>.Request pending;

        private Call(long number, Collection<GroupMember> receivers) {
            this.number = number;
            this.receivers = List.copyOf(receivers);
            pending = calls.open(number);
        }

        /** Waits until every receiver has replied or left, closes the call, and returns one result per receiver. */
        public SortedMap<GroupMember, PeerReply> await(Duration timeout) throws InterruptedException {
            try (pending) {
                var _ = Futures.tryAwait(pending.result(), timeout);
            }
            return results(timeout);
        }

        /** Returns the results so far. A receiver that may still reply counts as timed out. */
        public SortedMap<GroupMember, PeerReply> results(Duration waited) {
            SortedMap<GroupMember, PeerReply> results = new TreeMap<>();
            receivers.forEach(receiver -> results.put(receiver, PeerReply.LEFT));
            // In this order, a reply that arrives meanwhile is not mistaken for a departure.
            pending.unanswered().forEach(receiver -> results.put(receiver, PeerReply.timedOut(waited)));
            results.putAll(pending.responses());
            return results;
        }

        /** Accepts a receiver's reply that has arrived by another route. Only its first reply counts. */
        public void accept(GroupMember receiver, PeerReply reply) {
            calls.responded(number, receiver, reply);
        }

        @Override
        public void close() {
            pending.close();
        }
    }

    private synchronized void send(Encoder body) {
        Stamp stamp = new Stamp(incarnation, ++sent);
        if (session != null && sendQueue != null) {
            Encoder message = stamp.write(new Encoder()).putBytes(body.toBuffer());
            unsent.incrementAndGet();
            sendQueue.send(
                    key == null
                            ? message.toBuffer()
                            : ByteBuffer.wrap(key.encrypt(message.toArray(), encode(List.of(session.self())))));
        }
    }

    private synchronized void membershipChanged(GroupChange change) {
        if (session == null) { // The first event of a session is its own join.
            CpgSession joined = group.current();
            if (joined == null) {
                return;
            }
            session = joined;
            sendQueue = new SendQueue(
                    message -> joined.multicast(message).whenComplete((_, _) -> unsent.decrementAndGet()));
        }
        change.left().forEach(gone -> forget(gone.member()));
        List<GroupMember> newMembers = change.members().stream()
                .filter(member -> !peers.containsKey(member) && !challenged.containsKey(member))
                .toList();
        if (key == null) {
            newMembers.forEach(member -> admit(member, new Stamp(0, 0)));
        } else if (!newMembers.isEmpty()) {
            long challenge = random.nextLong();
            newMembers.forEach(member -> challenged.put(member, challenge));
            send(new Encoder().putInt(CHALLENGE).putLong(challenge));
        }
    }

    private void admit(GroupMember member, Stamp stamp) {
        peers.put(member, stamp);
        admittedAt.put(member, ++admissions);
        calls.setPeers(peers.keySet());
        handler.joined(member);
    }

    private void forget(GroupMember member) {
        challenged.remove(member);
        admittedAt.remove(member);
        if (peers.remove(member) != null) {
            handler.left(member);
            calls.setPeers(peers.keySet());
        }
    }

    /** Processes a message, and returns its request if it has one for this node. */
    private synchronized @Nullable Request receive(GroupMember sender, ByteBuffer bytes) {
        if (session == null) {
            return null;
        }
        GroupMember self = session.self();
        ByteBuffer decrypted = key == null ? bytes : decrypt(key, sender, bytes);
        if (decrypted == null) {
            handler.rejected(sender);
            return null;
        }
        try {
            return receive(self, sender, new Decoder(decrypted));
        } catch (BufferUnderflowException e) {
            log.debug("Dropped a truncated message from member {}", sender);
            return null;
        }
    }

    private @Nullable ByteBuffer decrypt(AesGcm cipher, GroupMember sender, ByteBuffer bytes) {
        // Challenges and proofs are short, so a long message from an unauthenticated member is not even copied.
        if (!peers.containsKey(sender) && bytes.remaining() > Cpg.MAX_ATOMIC_MESSAGE_BYTES) {
            return null;
        }
        byte[] message = cipher.decrypt(array(bytes), encode(List.of(sender)));
        return message == null ? null : ByteBuffer.wrap(message);
    }

    private @Nullable Request receive(GroupMember self, GroupMember sender, Decoder message) {
        Stamp stamp = Stamp.read(message);
        Decoder body = new Decoder(message.getBuffer());
        switch (body.getInt()) {
            case CHALLENGE -> send(new Encoder().putInt(PROOF).putLong(body.getLong()));
            case PROOF -> {
                if (challenged.remove(sender, body.getLong())) {
                    admit(sender, stamp);
                }
            }
            case REQUEST -> {
                if (accept(sender, stamp) && lists(new Decoder(body.getBuffer()), self)) {
                    return new Request(stamp, body.rest());
                }
            }
            case REPLY -> {
                Stamp request = Stamp.read(body);
                if (accept(sender, stamp) && request.incarnation == incarnation) {
                    calls.responded(request.number, sender, PeerReply.read(body));
                }
            }
            default -> log.debug("Ignoring a message of unknown type from member {}", sender);
        }
        return null;
    }

    /** Returns whether a message is from a peer and is not a replay. */
    private boolean accept(GroupMember sender, Stamp stamp) {
        Stamp last = peers.get(sender);
        if (last == null || (key != null && (last.incarnation != stamp.incarnation || stamp.number <= last.number))) {
            return false;
        }
        peers.put(sender, stamp);
        return true;
    }

    private static byte[] encode(Collection<GroupMember> members) {
        Encoder out = new Encoder();
        members.forEach(member -> out.putInt(member.nodeId()).putInt(member.processId()));
        return out.toArray();
    }

    private static boolean lists(Decoder members, GroupMember wanted) {
        while (members.hasRemaining()) {
            if (new GroupMember(members.getInt(), members.getInt()).equals(wanted)) {
                return true;
            }
        }
        return false;
    }

    static byte[] array(ByteBuffer bytes) {
        return new Decoder(bytes).getRaw(bytes.remaining());
    }

    /** Leaves the group, which ends all calls. {@link #join} may be called again. */
    @Override
    public synchronized void close() {
        group.close();
        forgetSession();
    }

    private synchronized void forgetSession() {
        session = null;
        challenged.clear();
        peers().forEach(this::forget);
    }

    private final class Events implements InternalGroupListener {
        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            Request request = receive(sender, message);
            if (request != null) {
                handler.requested(
                        sender,
                        request.content,
                        reply -> send(reply.write(request.stamp.write(new Encoder().putInt(REPLY)))));
            }
        }

        @Override
        public void membershipChanged(GroupChange change) {
            PeerGroup.this.membershipChanged(change);
        }

        @Override
        public void sessionEnded(String reason) {
            handler.sessionEnded(reason);
            forgetSession();
        }
    }
}
