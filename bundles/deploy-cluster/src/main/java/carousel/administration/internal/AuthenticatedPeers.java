package carousel.administration.internal;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import carousel.api.cpg.InternalGroupListener;
import carousel.api.cpg.PendingRequests;
import carousel.api.cpg.SendQueue;
import carousel.api.node.NodeNames;
import carousel.api.process.ThreadPools;
import carousel.common.group.RejoiningSession;
import carousel.common.log.Futures;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges requests and replies with the members of the group that have the administration key. All other members are
 * ignored. Thread-safe.
 *
 * <p>A member becomes a peer by returning, encrypted, the random challenge that was sent when it joined. Its later
 * messages are accepted only with the same incarnation and increasing numbers, so a recorded message cannot be
 * replayed, even after a restart. A node challenges a new member before it answers that member's challenge, so every
 * peer receives this node's proof before its first request.
 */
final class AuthenticatedPeers implements InternalGroupListener, AutoCloseable {
    static final String GROUP = InternalGroup.ADMINISTRATION.groupName();

    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");
    private static final PeerReply NODE_LEFT = PeerReply.failed("the node has left");

    private static final int CHALLENGE = 1;
    private static final int PROOF = 2;
    private static final int REQUEST = 3;
    private static final int REPLY = 4;

    /** Receives the peers' events in delivery order. Its methods must not block. */
    interface Listener {
        void joined(GroupMember peer);

        void left(GroupMember peer);

        void requested(GroupMember sender, PeerRequest request, Consumer<PeerReply> reply);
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

    private final Function<GroupListener, CpgSession> joiner;

    /** Its lock is taken while this object's is held, so {@link #joiner} must not call this object. */
    private final RejoiningSession group;

    private final MessageCipher cipher;
    private final RandomGenerator random;
    private final long incarnation;
    private volatile Supplier<NodeNames> names = () -> NodeNames.NONE;

    // All guarded by this.
    private final Map<GroupMember, Long> challenged = new HashMap<>();
    private final SortedMap<GroupMember, Stamp> lastStamps = new TreeMap<>();
    /** The value of {@link #admissions} with which each peer last authenticated. */
    private final Map<GroupMember, Long> admittedAt = new HashMap<>();

    private final Set<Integer> warnedNodes = new HashSet<>();
    private final PendingRequests<GroupMember, PeerReply> requests = new PendingRequests<>(Runnable::run);
    private @Nullable CpgSession session;
    private @Nullable Listener listener;
    private @Nullable SendQueue sendQueue;
    private long sent;
    private long admissions;

    /** @param joiner joins the administration process group with the given listener */
    AuthenticatedPeers(Function<GroupListener, CpgSession> joiner, MessageCipher cipher, RandomGenerator random) {
        this(joiner, AuthenticatedPeers::runLater, cipher, random);
    }

    AuthenticatedPeers(
            Function<GroupListener, CpgSession> joiner,
            RejoiningSession.Scheduler rejoins,
            MessageCipher cipher,
            RandomGenerator random) {
        this.joiner = joiner;
        this.group = new RejoiningSession(this, rejoins, LOG);
        this.cipher = cipher;
        this.random = random;
        this.incarnation = random.nextLong();
    }

    static void runLater(Runnable task, long delayNanos) {
        CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, ThreadPools.shared())
                .execute(task);
    }

    /** Sets the source of the node names in messages. */
    void setNames(Supplier<NodeNames> source) {
        names = source;
    }

    /** Names a member's node for a message. It may wait for the event loop for up to a second. */
    String describe(GroupMember member) {
        return names.get().describe(member.nodeId());
    }

    synchronized void join(Listener newListener) {
        listener = newListener;
        group.join(joiner);
    }

    /** Returns the peers, including this node, in ascending order. */
    synchronized List<GroupMember> all() {
        return List.copyOf(lastStamps.keySet());
    }

    /** Returns this node's identity in the administration group, or null until this node has authenticated there. */
    synchronized @Nullable GroupMember self() {
        return session != null && lastStamps.containsKey(session.self()) ? session.self() : null;
    }

    /** Sends a request without waiting for replies. */
    void sendOneWay(Collection<GroupMember> receivers, PeerRequest request) {
        send(encode(receivers, request));
    }

    /**
     * Sends a request and waits for the replies. A receiver that leaves or times out is reported as failed. The request
     * is sent even if the thread is interrupted.
     */
    SortedMap<GroupMember, PeerReply> request(Collection<GroupMember> receivers, PeerRequest request, Duration timeout)
            throws InterruptedException {
        return awaitReplies(open(receivers, request), receivers, timeout);
    }

    /** Returns the current point in the sequence of authentications, for {@link #requestIfConnectedSince}. */
    synchronized long mark() {
        return admissions;
    }

    /**
     * Works like {@link #request} if every receiver has been a peer ever since the mark. Otherwise sends nothing and
     * returns null.
     */
    @Nullable
    SortedMap<GroupMember, PeerReply> requestIfConnectedSince(
            long mark, Collection<GroupMember> receivers, PeerRequest request, Duration timeout)
            throws InterruptedException {
        PendingRequests<GroupMember, PeerReply>.Request pending;
        synchronized (this) {
            if (receivers.stream().anyMatch(peer -> admittedAt.getOrDefault(peer, Long.MAX_VALUE) > mark)) {
                return null;
            }
            pending = open(receivers, request);
        }
        return awaitReplies(pending, receivers, timeout);
    }

    /**
     * Throws if every receiver of a change, including this node, counts as having left. This node's session has then
     * ended, and it cannot know whether the request reached any node.
     */
    static void requireKnownOutcome(Map<GroupMember, PeerReply> replies) throws AdministrationException {
        if (replies.values().stream().allMatch(NODE_LEFT::equals)) {
            throw new AdministrationException("This node lost contact with the administration group, so the change may"
                    + " or may not have taken effect; run the command again.");
        }
    }

    private synchronized PendingRequests<GroupMember, PeerReply>.Request open(
            Collection<GroupMember> receivers, PeerRequest request) {
        long number = send(encode(receivers, request)).number;
        PendingRequests<GroupMember, PeerReply>.Request pending = requests.open(number);
        requests.expect(number, receivers);
        return pending;
    }

    private static SortedMap<GroupMember, PeerReply> awaitReplies(
            PendingRequests<GroupMember, PeerReply>.Request pending,
            Collection<GroupMember> receivers,
            Duration timeout)
            throws InterruptedException {
        try (pending) {
            // Receivers that have not replied are reported as failed below.
            var _ = Futures.tryAwait(pending.result(), timeout);
        }
        SortedMap<GroupMember, PeerReply> replies = new TreeMap<>(pending.responses());
        PeerReply timedOut = PeerReply.failed("no reply within " + timeout.toSeconds() + " s");
        pending.unanswered().forEach(peer -> replies.put(peer, timedOut));
        receivers.forEach(peer -> replies.putIfAbsent(peer, NODE_LEFT));
        return replies;
    }

    private static Encoder encode(Collection<GroupMember> receivers, PeerRequest request) {
        return request.write(new Encoder().putInt(REQUEST).putBytes(PeerFields.encodeMembers(receivers)));
    }

    private synchronized Stamp send(Encoder body) {
        Stamp stamp = new Stamp(incarnation, ++sent);
        if (session != null && sendQueue != null) {
            sendQueue.send(cipher.encrypt(
                    session.self(),
                    stamp.write(new Encoder()).putBytes(body.toBuffer()).toBuffer()));
        }
        return stamp;
    }

    @Override
    public synchronized void membershipChanged(GroupChange change) {
        if (session == null) { // The first event of a session is its own join.
            session = group.current();
            if (session == null) {
                return;
            }
            sendQueue = new SendQueue(session::multicast);
        }
        change.left().forEach(gone -> forget(gone.member()));
        List<GroupMember> newMembers = change.members().stream()
                .filter(member -> !lastStamps.containsKey(member) && !challenged.containsKey(member))
                .toList();
        if (!newMembers.isEmpty()) {
            long challenge = random.nextLong();
            newMembers.forEach(member -> challenged.put(member, challenge));
            send(new Encoder().putInt(CHALLENGE).putLong(challenge));
        }
    }

    private void forget(GroupMember member) {
        challenged.remove(member);
        admittedAt.remove(member);
        if (lastStamps.remove(member) != null && listener != null) {
            listener.left(member);
        }
        requests.setPeers(lastStamps.keySet());
    }

    @Override
    public synchronized void delivered(GroupMember sender, ByteBuffer encrypted) {
        if (session == null || listener == null) {
            return;
        }
        // Challenges and proofs are short, so a long message from an unauthenticated member is not even copied.
        ByteBuffer message = lastStamps.containsKey(sender) || encrypted.remaining() <= Cpg.MAX_ATOMIC_MESSAGE_BYTES
                ? cipher.decrypt(sender, encrypted)
                : null;
        if (message == null) {
            if (warnedNodes.add(sender.nodeId())) {
                LOG.warn(
                        "The member {} of the group {}, on {}, does not have this node's key and is ignored; give all"
                                + " nodes the same administration key",
                        sender,
                        GROUP,
                        describe(sender));
            }
            return;
        }
        try {
            received(session.self(), listener, sender, new Decoder(message));
        } catch (BufferUnderflowException e) {
            LOG.warn("Dropped a truncated message from member {} of the group {}", sender, GROUP);
        }
    }

    private void received(GroupMember self, Listener receiver, GroupMember sender, Decoder message) {
        Stamp stamp = Stamp.read(message);
        Decoder body = new Decoder(message.getBuffer());
        switch (body.getInt()) {
            case CHALLENGE -> send(new Encoder().putInt(PROOF).putLong(body.getLong()));
            case PROOF -> {
                if (challenged.remove(sender, body.getLong())) {
                    lastStamps.put(sender, stamp);
                    admittedAt.put(sender, ++admissions);
                    requests.setPeers(lastStamps.keySet());
                    receiver.joined(sender);
                }
            }
            case REQUEST -> {
                if (admit(sender, stamp)
                        && PeerFields.decodeMembers(body.getBuffer()).contains(self)) {
                    requested(receiver, sender, stamp, body);
                }
            }
            case REPLY -> {
                Stamp request = Stamp.read(body);
                if (admit(sender, stamp) && request.incarnation == incarnation) {
                    requests.responded(request.number, sender, PeerReply.read(body));
                }
            }
            default -> LOG.debug("Ignoring a message of unknown type from member {}", sender);
        }
    }

    /** Returns whether the message is from a peer and is not a replay. */
    private boolean admit(GroupMember sender, Stamp stamp) {
        Stamp last = lastStamps.get(sender);
        if (last == null || last.incarnation != stamp.incarnation || stamp.number <= last.number) {
            return false;
        }
        lastStamps.put(sender, stamp);
        return true;
    }

    private void requested(Listener receiver, GroupMember sender, Stamp stamp, Decoder body) {
        Consumer<PeerReply> respond = reply -> send(reply.write(stamp.write(new Encoder().putInt(REPLY))));
        try {
            receiver.requested(sender, PeerRequest.read(body), respond);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            respond.accept(PeerReply.failed("the node cannot parse the request: " + e));
        }
    }

    /** Forgets all peers. They authenticate again when this node has rejoined. */
    @Override
    public synchronized void sessionEnded(String reason) {
        LOG.warn("Rejoining the group {}, because the session ended: {}", GROUP, reason);
        forgetSession();
    }

    @Override
    public synchronized void close() {
        group.close();
        forgetSession();
    }

    private void forgetSession() {
        session = null;
        challenged.clear();
        all().forEach(this::forget);
    }
}
