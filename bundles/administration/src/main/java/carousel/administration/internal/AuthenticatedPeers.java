package carousel.administration.internal;

import carousel.api.CorosyncException;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import carousel.api.cpg.InternalGroupListener;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests and replies among those members of the group that have the key. Other members are neither heard nor waited for.
 *
 * <p>A member becomes a peer when it returns, sealed, the challenge that was drawn when it came. From there on its messages count only with the same
 * incarnation and rising numbers, so a recorded message is worth nothing, also after a restart. A node challenges a newcomer before it answers the newcomer's
 * challenge; so whoever is my peer has my proof before my first request.
 */
final class AuthenticatedPeers implements InternalGroupListener, AutoCloseable {
    static final String GROUP = InternalGroup.ADMINISTRATION.groupName();

    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");
    private static final Reply NODE_LEFT = Reply.failed("the node has left");

    private static final int CHALLENGE = 1;
    private static final int PROOF = 2;
    private static final int REQUEST = 3;
    private static final int REPLY = 4;

    /** Called in the order of the group; does not wait. */
    interface Listener {
        void joined(GroupMember peer);

        void left(GroupMember peer);

        void requested(GroupMember sender, Request request, Consumer<Reply> reply);
    }

    /** Names a message among all that were ever sent. */
    private record Stamp(long incarnation, long number) {
        static Stamp read(ByteBuffer bytes) {
            return new Stamp(bytes.getLong(), bytes.getLong());
        }

        Wire write(Wire wire) {
            return wire.putLong(incarnation).putLong(number);
        }
    }

    private record Question(Stamp request, GroupMember peer) {}

    private final Function<GroupListener, CpgSession> group;
    private final MessageCipher cipher;
    private final RandomGenerator random;
    private final long incarnation;

    // All guarded by this.
    private final Map<GroupMember, Long> challenged = new HashMap<>();
    private final SortedMap<GroupMember, Stamp> lastStamps = new TreeMap<>();
    private final Set<Integer> warnedNodes = new HashSet<>();
    private final Map<Question, CompletableFuture<Reply>> unanswered = new HashMap<>();
    private @Nullable CpgSession session;
    private @Nullable Listener listener;
    private CompletableFuture<Void> lastSent = CompletableFuture.completedFuture(null);
    private long sent;

    /** @param group joins the group */
    AuthenticatedPeers(Function<GroupListener, CpgSession> group, MessageCipher cipher, RandomGenerator random) {
        this.group = group;
        this.cipher = cipher;
        this.random = random;
        this.incarnation = random.nextLong();
    }

    synchronized void join(Listener newListener) {
        listener = newListener;
        session = group.apply(this);
    }

    /** Ascending, with this node. */
    synchronized List<GroupMember> all() {
        return List.copyOf(lastStamps.keySet());
    }

    /** Null while this node is not in the group. */
    synchronized @Nullable GroupMember self() {
        return session != null && lastStamps.containsKey(session.self()) ? session.self() : null;
    }

    /** Sends a request whose replies nobody waits for. */
    void sendOneWay(Collection<GroupMember> receivers, Request request) {
        send(encode(receivers, request));
    }

    /** Gives a reply for each receiver: a failure for one that leaves or is late. The request is sent even if the thread is interrupted. */
    SortedMap<GroupMember, Reply> request(Collection<GroupMember> receivers, Request request, Duration timeout)
            throws InterruptedException {
        Map<Question, CompletableFuture<Reply>> questions = new HashMap<>();
        synchronized (this) {
            Stamp stamp = send(encode(receivers, request));
            for (GroupMember peer : receivers) {
                questions.put(
                        new Question(stamp, peer),
                        lastStamps.containsKey(peer)
                                ? new CompletableFuture<>()
                                : CompletableFuture.completedFuture(NODE_LEFT));
            }
            unanswered.putAll(questions);
        }
        try {
            CompletableFuture.allOf(questions.values().toArray(CompletableFuture<?>[]::new))
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // told below, for each that is late
        } finally {
            synchronized (this) {
                unanswered.keySet().removeAll(questions.keySet());
            }
        }
        Reply late = Reply.failed("no answer within " + timeout.toSeconds() + " s");
        SortedMap<GroupMember, Reply> replies = new TreeMap<>();
        questions.forEach((question, reply) -> replies.put(question.peer, reply.getNow(late)));
        return replies;
    }

    private static Wire encode(Collection<GroupMember> receivers, Request request) {
        Wire names = new Wire();
        receivers.forEach(names::put);
        return request.write(new Wire().put(REQUEST).put(names.buffer()));
    }

    private synchronized Stamp send(Wire body) {
        Stamp stamp = new Stamp(incarnation, ++sent);
        CpgSession current = session;
        if (current != null) {
            ByteBuffer encrypted = cipher.encrypt(
                    current.self(), stamp.write(new Wire()).put(body.buffer()).buffer());
            // One after the other, since a session refuses when too many wait.
            lastSent = lastSent.exceptionally(failure -> null).thenCompose(before -> current.multicast(encrypted));
        }
        return stamp;
    }

    @Override
    public synchronized void membershipChanged(GroupChange change) {
        change.left().forEach(gone -> forget(gone.member()));
        List<GroupMember> newMembers = change.members().stream()
                .filter(member -> !lastStamps.containsKey(member) && !challenged.containsKey(member))
                .toList();
        if (!newMembers.isEmpty()) {
            long challenge = random.nextLong();
            newMembers.forEach(member -> challenged.put(member, challenge));
            send(new Wire().put(CHALLENGE).putLong(challenge));
        }
    }

    private void forget(GroupMember member) {
        challenged.remove(member);
        if (lastStamps.remove(member) != null && listener != null) {
            listener.left(member);
        }
        unanswered.forEach((question, reply) -> {
            if (question.peer.equals(member)) {
                reply.complete(NODE_LEFT);
            }
        });
    }

    @Override
    public synchronized void delivered(GroupMember sender, ByteBuffer encrypted) {
        if (session == null || listener == null) {
            return;
        }
        // What a stranger sends is not worth copying when it is long: challenge and proof are short.
        ByteBuffer message = lastStamps.containsKey(sender) || encrypted.remaining() <= Cpg.MAX_ATOMIC_MESSAGE_BYTES
                ? cipher.decrypt(sender, encrypted)
                : null;
        if (message == null) {
            if (warnedNodes.add(sender.nodeId())) {
                LOG.warn("Member {} of the group {} does not have this node's key and is ignored", sender, GROUP);
            }
            return;
        }
        try {
            received(session.self(), listener, sender, message);
        } catch (BufferUnderflowException e) {
            LOG.warn("Dropped a truncated message of member {} of the group {}", sender, GROUP);
        }
    }

    private void received(GroupMember self, Listener receiver, GroupMember sender, ByteBuffer message) {
        Stamp stamp = Stamp.read(message);
        ByteBuffer body = Wire.bytes(message);
        switch (body.getInt()) {
            case CHALLENGE -> send(new Wire().put(PROOF).putLong(body.getLong()));
            case PROOF -> {
                if (challenged.remove(sender, body.getLong())) {
                    lastStamps.put(sender, stamp);
                    receiver.joined(sender);
                }
            }
            case REQUEST -> {
                if (admit(sender, stamp)
                        && Wire.list(Wire.bytes(body), Wire::member).contains(self)) {
                    requested(receiver, sender, stamp, body);
                }
            }
            case REPLY -> {
                CompletableFuture<Reply> reply = unanswered.get(new Question(Stamp.read(body), sender));
                if (admit(sender, stamp) && reply != null) {
                    reply.complete(Reply.read(body));
                }
            }
            default -> LOG.debug("Member {} has sent a message of a later version", sender);
        }
    }

    /** Lets each message of a peer pass once. */
    private boolean admit(GroupMember sender, Stamp stamp) {
        Stamp last = lastStamps.get(sender);
        if (last == null || last.incarnation != stamp.incarnation || stamp.number <= last.number) {
            return false;
        }
        lastStamps.put(sender, stamp);
        return true;
    }

    private void requested(Listener receiver, GroupMember sender, Stamp stamp, ByteBuffer body) {
        Consumer<Reply> answer = reply -> send(reply.write(stamp.write(new Wire().put(REPLY))));
        try {
            receiver.requested(sender, Request.read(body), answer);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            answer.accept(Reply.failed("the request is not understood: " + e));
        }
    }

    /** Joins again after the cpg service has ended the session, for example because its backlog was too large. */
    @Override
    public synchronized void sessionEnded(String reason) {
        if (session == null) {
            return;
        }
        close();
        try {
            session = group.apply(this);
            LOG.warn("The group {} is joined again: {}", GROUP, reason);
        } catch (CorosyncException e) {
            LOG.debug("The group {} is left: {}", GROUP, reason);
        }
    }

    @Override
    public synchronized void close() {
        if (session != null) {
            session.close();
            session = null;
        }
        challenged.clear();
        all().forEach(this::forget);
    }
}
