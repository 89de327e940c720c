package carousel.administration.internal;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.NodeNames;
import carousel.api.internal.cpg.InternalGroup;
import carousel.common.crypto.AesGcm;
import carousel.common.group.PeerGroup;
import carousel.common.group.PeerReply;
import carousel.common.group.RejoiningSession;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges {@link PeerRequest}s with the nodes that have the administration key. Thread-safe. */
final class AuthenticatedPeers implements AutoCloseable {
    static final String GROUP = InternalGroup.ADMINISTRATION.groupName();

    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");

    /** Receives the peers' events in delivery order. Its methods must not block. */
    interface Listener {
        void joined(GroupMember peer);

        void left(GroupMember peer);

        void requested(GroupMember sender, PeerRequest request, Consumer<PeerReply> reply);
    }

    private final Cpg cpg;
    private final Supplier<NodeNames> names;
    private final PeerGroup group;
    private volatile @Nullable Listener listener;

    /** @param names supplies the node names for messages */
    AuthenticatedPeers(Cpg cpg, byte[] key, Supplier<NodeNames> names, RejoiningSession.Scheduler rejoins) {
        this.cpg = cpg;
        this.names = names;
        group = new PeerGroup(new AesGcm(key, "carousel.administration 1"), new Events(), rejoins, LOG);
    }

    /** Names a member's node for a message. It may wait for the event loop for up to a second. */
    String describe(GroupMember member) {
        return names.get().describe(member.nodeId());
    }

    void join(Listener newListener) {
        listener = newListener;
        group.join(events -> cpg.join(GROUP, events));
    }

    /** Returns the peers, including this node, in ascending order. */
    List<GroupMember> all() {
        return group.peers();
    }

    /** Returns this node's identity in the administration group, or null until this node has authenticated there. */
    @Nullable
    GroupMember self() {
        return group.self();
    }

    /** Sends a request without waiting for replies. */
    void sendOneWay(Collection<GroupMember> receivers, PeerRequest request) {
        group.sendOneWay(receivers, encode(request));
    }

    /**
     * Sends a request and waits for the replies. A receiver that leaves or times out is reported as failed. The request
     * is sent even if the thread is interrupted.
     */
    SortedMap<GroupMember, PeerReply> request(Collection<GroupMember> receivers, PeerRequest request, Duration timeout)
            throws InterruptedException {
        return group.call(receivers, encode(request)).await(timeout);
    }

    /** Returns the current point in the sequence of authentications, for {@link #requestIfConnectedSince}. */
    long mark() {
        return group.mark();
    }

    /**
     * Works like {@link #request} if every receiver has been a peer ever since the mark. Otherwise sends nothing and
     * returns null.
     */
    @Nullable
    SortedMap<GroupMember, PeerReply> requestIfConnectedSince(
            long mark, Collection<GroupMember> receivers, PeerRequest request, Duration timeout)
            throws InterruptedException {
        PeerGroup.Call call = group.callIfConnectedSince(mark, receivers, encode(request));
        return call == null ? null : call.await(timeout);
    }

    /**
     * Throws if every receiver of a change, including this node, counts as having left. This node's session has then
     * ended, and it cannot know whether the request reached any node.
     */
    static void requireKnownOutcome(Map<GroupMember, PeerReply> replies) throws AdministrationException {
        if (replies.values().stream().allMatch(reply -> reply.outcome() == PeerReply.Outcome.LEFT)) {
            throw new AdministrationException("This node lost contact with the administration group, so the change may"
                    + " or may not have taken effect; run the command again.");
        }
    }

    private static ByteBuffer encode(PeerRequest request) {
        return request.write(new Encoder()).toBuffer();
    }

    @Override
    public void close() {
        group.close();
    }

    private final class Events implements PeerGroup.Handler {
        private final Set<Integer> warnedNodes = new HashSet<>();

        @Override
        public void requested(GroupMember sender, ByteBuffer request, Consumer<PeerReply> reply) {
            try {
                Objects.requireNonNull(listener).requested(sender, PeerRequest.read(new Decoder(request)), reply);
            } catch (IllegalArgumentException | BufferUnderflowException e) {
                reply.accept(PeerReply.failed("the node cannot parse the request: " + e));
            }
        }

        @Override
        public void joined(GroupMember peer) {
            Objects.requireNonNull(listener).joined(peer);
        }

        @Override
        public void left(GroupMember peer) {
            Objects.requireNonNull(listener).left(peer);
        }

        @Override
        public void rejected(GroupMember sender) {
            if (warnedNodes.add(sender.nodeId())) {
                LOG.warn(
                        "The member {} of the group {}, on {}, does not have this node's key and is ignored; give all"
                                + " nodes the same administration key",
                        sender,
                        GROUP,
                        describe(sender));
            }
        }

        @Override
        public void sessionEnded(String reason) {
            LOG.warn("Rejoining the group {}, because the session ended: {}", GROUP, reason);
        }
    }
}
