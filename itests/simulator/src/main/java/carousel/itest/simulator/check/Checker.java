package carousel.itest.simulator.check;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Checks the properties E-1 to E-25 of a running simulation at the moment when something happens, and throws a
 * {@link Violation} if one does not hold. itests/simulator/spec/simulated-properties.md lists which class checks which.
 */
public final class Checker {
    private final ViolationFactory violations;
    private final WireChecker wire;
    private final OrderChecker order;
    private final ViewChecker views;
    private final List<NodeLog> logs = new ArrayList<>();
    private final Map<Integer, List<NodeLog>> incarnations = new HashMap<>();
    private boolean contentsIntact = true;

    /**
     * Creates a checker.
     *
     * @param describe adds diagnostic details to the message of a violation
     */
    public Checker(UnaryOperator<String> describe) {
        violations = new ViolationFactory(describe);
        wire = new WireChecker(violations);
        order = new OrderChecker(violations);
        views = new ViewChecker(violations);
    }

    /** Returns the checker of the datagrams. */
    public WireChecker wire() {
        return wire;
    }

    /** All incarnations of all nodes. */
    public List<NodeLog> logs() {
        return logs;
    }

    /** Returns the number of rings installed, summed over all nodes. */
    public long viewChanges() {
        return views.changes();
    }

    /** Returns the number of application messages that members accepted for sending. */
    public long messagesAccepted() {
        return logs.stream().mapToLong(log -> log.application.accepted()).sum();
    }

    /** Notes that datagrams may be corrupted undetectably. From then on, only E-25 (no member crashes) is checked. */
    public void assumeCorruption() {
        contentsIntact = false;
    }

    /** Whether contents arrive as they were sent. */
    public boolean areContentsIntact() {
        return contentsIntact;
    }

    /** Sets whether all faults and their effects are over, so that the membership must not change (E-24). */
    public void stable(boolean isStable) {
        views.stable(isStable);
    }

    /** A node starts, or starts again. */
    public NodeLog started(int node, boolean hasLostStore, int maxMessages, int windowSize) {
        List<NodeLog> earlier = incarnations.computeIfAbsent(node, first -> new ArrayList<>());
        NodeLog log = new NodeLog(node, earlier.size(), maxMessages, windowSize);
        earlier.add(log);
        logs.add(log);
        if (hasLostStore) {
            wire.storeLost(node);
            views.storeLost(node);
        }
        return log;
    }

    /** A node does not run any more. */
    public void ended(NodeLog log) {
        log.survived = false;
    }

    /** A node sends a datagram. */
    public void sent(NodeLog from, ByteBuffer datagram) {
        if (contentsIntact) {
            wire.sent(from, datagram);
        }
    }

    /** Records that a member accepted a message for sending, and returns the message's number. */
    public int accepted(NodeLog log, Stream stream, int bytes) {
        SentMessages sent = log.sent(stream);
        sent.accept(bytes, log.installed, log.next);
        wire.accepted(log, stream);
        return sent.accepted() - 1;
    }

    /** The number of the message that is offered to the member next. */
    public int nextNumber(NodeLog log, Stream stream) {
        return log.sent(stream).accepted();
    }

    /** Reports that a delivered message differs from the one that was sent. */
    public void damaged(NodeLog log, String what) {
        if (contentsIntact) {
            throw violations.violation("E-1: {} got {}", log, what);
        }
    }

    /** A message was delivered. */
    public void delivered(NodeLog log, Stream stream, int sender, int incarnation, int number) {
        if (contentsIntact) {
            List<NodeLog> senders = incarnations.getOrDefault(sender, List.of());
            boolean known = incarnation >= 0 && incarnation < senders.size();
            order.delivered(log, stream, sender, incarnation, number, known ? senders.get(incarnation) : null);
        }
    }

    /** A barrier of a synchronisation was delivered. */
    public void barrier(NodeLog log, int sender, RingId of, int service) {
        order.barrier(log, sender, of, service);
    }

    /** Records that a node has synchronised this many services. */
    public void synchronised(NodeLog log, int services) {
        if (contentsIntact) {
            order.synchronised(log, services);
        }
    }

    /**
     * The membership changed.
     *
     * @param packets how many packets the node has delivered by its own count
     */
    public void changed(NodeLog log, ConfigurationChange change, long packets) {
        if (contentsIntact) {
            views.changed(log, change, packets);
        } else {
            log.note(change);
        }
    }

    /** Checks that no delivery is missing. Call it when all running nodes are in one idle ring. */
    public void finished() {
        for (NodeLog log : logs) {
            if (log.survived && contentsIntact) {
                order.finished(log);
            }
        }
    }

    /** Returns the violation for a member that stopped because of an internal failure (E-25). */
    public Violation failed(NodeLog log, Throwable cause) {
        Violation violation = violations.violation("E-25: {} stopped: {}", log, cause);
        violation.initCause(cause);
        return violation;
    }
}
