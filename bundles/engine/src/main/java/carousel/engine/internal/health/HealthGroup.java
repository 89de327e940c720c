package carousel.engine.internal.health;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.SubsystemLog;
import carousel.api.totem.Departure;
import carousel.common.group.PeerGroup;
import carousel.common.group.PeerReply;
import carousel.common.group.RejoiningSession;
import carousel.common.log.Futures;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Asks the other nodes for their problems, and responds to their queries. It keeps no shared state and sends nothing
 * between queries. A request is empty, and its reply is a {@link NodeHealth}. Thread-safe.
 */
final class HealthGroup implements AutoCloseable {
    private static final Logger LOG = SubsystemLog.of("MAIN");
    private static final long SYNCHRONISATION_MILLIS = 3000;

    /**
     * The outcome of a query.
     *
     * @param silent the nodes that were asked and have sent no valid response
     */
    record Responses(Map<Integer, NodeHealth> byNode, Set<Integer> silent) {
        static final Responses NONE = new Responses(Map.of(), Set.of());

        /** Also counts these nodes as silent unless they have responded. */
        Responses expecting(Collection<Integer> nodeIds) {
            Set<Integer> all = new HashSet<>(silent);
            all.addAll(nodeIds);
            all.removeAll(byNode.keySet());
            return new Responses(byNode, all);
        }
    }

    private final Supplier<CompletableFuture<NodeHealth>> local;
    private final PeerGroup group;
    private final PreviousHealthProtocol previous;

    /** When each node last left the group. */
    private final Map<Integer, Long> leftNanos = new ConcurrentHashMap<>();

    /**
     * Creates a member that has not joined yet.
     *
     * @param local collects this node's problems without blocking
     */
    HealthGroup(Supplier<CompletableFuture<NodeHealth>> local, RejoiningSession.Scheduler rejoins) {
        this.local = local;
        group = new PeerGroup(null, new Events(), rejoins, LOG);
        previous = new PreviousHealthProtocol(this::respond);
    }

    void join(Cpg cpg) {
        group.join(listener -> previous.join(cpg, listener));
    }

    /** Sends a query to the other nodes in the group, if there are any. */
    Query ask() {
        GroupMember self = group.self();
        List<GroupMember> others = group.peers().stream()
                .filter(peer -> self != null && peer.nodeId() != self.nodeId())
                .toList();
        PeerGroup.Call call = group.call(others, ByteBuffer.allocate(0));
        return new Query(call, others.isEmpty() ? () -> {} : previous.ask(call));
    }

    /** Returns whether a node has left the group without leaving the ring, as when its cpg service stops. */
    boolean hasLeftOnlyTheGroup(int nodeId, List<Departure> departures) {
        Long nanos = leftNanos.get(nodeId);
        if (nanos == null) {
            return false;
        }
        // The group learns of a failed node after the ring, when the services are synchronised.
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos) + SYNCHRONISATION_MILLIS;
        return departures.stream()
                .noneMatch(departure -> departure.nodeId() == nodeId && departure.ageMillis() < ageMillis);
    }

    /** Sends no reply if the collection fails. The node that asked then reports the missing response. */
    private void respond(Consumer<PeerReply> reply) {
        Futures.logFailureAtDebug(
                local.get().thenAccept(health -> {
                    Encoder content = new Encoder();
                    health.writeTo(content);
                    reply.accept(PeerReply.of(content.toBuffer()));
                }),
                LOG,
                "Collecting this node's problems");
    }

    /** Leaves the group. {@link #join} may be called again. */
    @Override
    public void close() {
        group.close();
    }

    private final class Events implements PeerGroup.Handler {
        @Override
        public void requested(GroupMember sender, ByteBuffer request, Consumer<PeerReply> reply) {
            respond(reply);
        }

        @Override
        public void left(GroupMember peer) {
            if (group.self() != null) { // Otherwise it is this node that has left.
                leftNanos.put(peer.nodeId(), System.nanoTime());
            }
        }
    }

    /** A query that accepts responses until it is closed. */
    record Query(PeerGroup.Call call, Runnable onClose) implements AutoCloseable {
        /** Waits until every node has responded or left, and returns the outcome. */
        Responses await(Duration timeout) throws InterruptedException {
            return decode(call.await(timeout));
        }

        /** Returns the outcome so far. */
        Responses responses() {
            return decode(call.results(Duration.ZERO));
        }

        private static Responses decode(Map<GroupMember, PeerReply> replies) {
            Map<Integer, NodeHealth> received = new TreeMap<>();
            replies.forEach((peer, reply) -> {
                try {
                    if (reply.isDone()) {
                        received.put(peer.nodeId(), NodeHealth.read(new Decoder(reply.content())));
                    }
                } catch (RuntimeException e) {
                    LOG.debug("Dropped a malformed health report from member {}", peer, e);
                }
            });
            return new Responses(received, Set.of())
                    .expecting(
                            replies.keySet().stream().map(GroupMember::nodeId).toList());
        }

        @Override
        public void close() {
            call.close();
            onClose.run();
        }
    }
}
