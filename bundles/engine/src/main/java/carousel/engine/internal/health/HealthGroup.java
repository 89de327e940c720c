package carousel.engine.internal.health;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import carousel.api.cpg.InternalGroupListener;
import carousel.api.cpg.PendingRequests;
import carousel.api.internal.SubsystemLog;
import carousel.api.totem.Departure;
import carousel.common.group.RejoiningSession;
import carousel.common.log.Futures;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Asks the other nodes for their problems, and responds to their queries. It keeps no shared state and sends nothing
 * between queries. Thread-safe.
 *
 * <p>A message consists of its type (1 byte), the id of the node that asked (4 bytes) and the number of its query (8
 * bytes). A response continues with a {@link NodeHealth}. Unknown types are ignored.
 */
final class HealthGroup implements InternalGroupListener, AutoCloseable {
    private static final Logger LOG = SubsystemLog.of("MAIN");
    private static final int QUERY = 1;
    private static final int RESPONSE = 2;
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
    private final PendingRequests<Integer, NodeHealth> queries = new PendingRequests<>(Runnable::run);
    private final RejoiningSession session;
    private final AtomicLong numbers;

    /** When each node last left the group. */
    private final Map<Integer, Long> leftNanos = new ConcurrentHashMap<>();

    /**
     * Creates a member that has not joined yet.
     *
     * @param local collects this node's problems without blocking
     * @param firstNumber exceeds the numbers of this node's earlier queries, whose responses may still arrive
     */
    HealthGroup(Supplier<CompletableFuture<NodeHealth>> local, RejoiningSession.Scheduler rejoins, long firstNumber) {
        this.local = local;
        session = new RejoiningSession(this, rejoins, LOG);
        numbers = new AtomicLong(firstNumber);
    }

    void join(Cpg cpg) {
        session.join(listener -> cpg.join(InternalGroup.HEALTH.groupName(), listener));
    }

    /** Sends a query to the other nodes in the group, if there are any. */
    Query ask() {
        long number = numbers.incrementAndGet();
        int self = self();
        Set<Integer> others = new HashSet<>(queries.peers());
        others.remove(self);
        Query query = new Query(queries.open(number), others);
        queries.expect(number, others);
        if (!others.isEmpty()) {
            send(header(QUERY, self, number));
        }
        return query;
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

    private int self() {
        CpgSession current = session.current();
        return current == null ? 0 : current.self().nodeId();
    }

    private static Encoder header(int type, int askerId, long number) {
        return new Encoder().putByte(type).putInt(askerId).putLong(number);
    }

    /** Sends a message. If that fails, the node that asked reports the missing response. */
    private void send(Encoder message) {
        Futures.logFailureAtDebug(session.multicast(message.toBuffer()), LOG, "Sending a health message");
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer message) {
        try {
            Decoder in = new Decoder(message);
            int type = in.getUnsignedByte();
            int askerId = in.getInt();
            long number = in.getLong();
            if (type == QUERY && sender.nodeId() != self()) {
                respond(header(RESPONSE, sender.nodeId(), number));
            } else if (type == RESPONSE && askerId == self()) {
                queries.responded(number, sender.nodeId(), NodeHealth.read(in));
            }
        } catch (BufferUnderflowException e) {
            LOG.debug("Dropped a malformed health message from node {}", Integer.toUnsignedString(sender.nodeId()));
        }
    }

    private void respond(Encoder response) {
        Futures.logFailureAtDebug(
                local.get().thenAccept(health -> {
                    health.writeTo(response);
                    send(response);
                }),
                LOG,
                "Collecting this node's problems");
    }

    @Override
    public void membershipChanged(GroupChange change) {
        change.left().forEach(left -> leftNanos.put(left.member().nodeId(), System.nanoTime()));
        queries.setPeers(change.members().stream().map(GroupMember::nodeId).toList());
    }

    @Override
    public void sessionEnded(String reason) {
        queries.setPeers(Set.of());
    }

    /** Leaves the group. {@link #join} may be called again. */
    @Override
    public void close() {
        session.close();
        queries.setPeers(Set.of());
    }

    /** A query that waits for responses until it is closed. */
    record Query(PendingRequests<Integer, NodeHealth>.Request request, Set<Integer> asked) implements AutoCloseable {
        /** Returns a future that completes when every node has responded or left. */
        CompletableFuture<?> completion() {
            return request.result();
        }

        /** Returns the outcome so far. */
        Responses responses() {
            Map<Integer, NodeHealth> received = request.responses();
            Set<Integer> silent = new HashSet<>(asked);
            silent.removeAll(received.keySet());
            return new Responses(received, silent);
        }

        @Override
        public void close() {
            request.close();
        }
    }
}
