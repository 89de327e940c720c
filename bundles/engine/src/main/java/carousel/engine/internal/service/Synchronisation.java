package carousel.engine.internal.service;

import carousel.api.internal.NodeNames;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.Totem;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.service.ClusterService;
import carousel.api.service.RequestHeader;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Synchronises the services after each ring change (totem-protocol 13). The members exchange their lists of services.
 * Each service in turn then sends its state, waits at a barrier and is activated.
 */
public final class Synchronisation {
    private static final Logger LOG = SubsystemLog.of("SYNC");
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** A synchronisation has no timeout (protocol rule S-7), so the nodes that block it are logged at this interval. */
    private static final long WARNING_INTERVAL_SECONDS = 10;

    /** Limits a user's service. Corosync's own are exempt: they must not be skipped, and may wait for a quorum device. */
    private static final long SERVICE_TIMEOUT_SECONDS = 30;

    /** The phase of a round, which is one synchronisation of all services. */
    enum Phase {
        /** No round is running. */
        IDLE,
        /** The members exchange their lists of services (protocol rules S-2, S-3). */
        SERVICE_BUILD,
        /** The service that is being synchronised sends its state (protocol rule S-4). */
        PROCESS,
        /**
         * Each member sends a barrier message for the current service and waits for those of all others (protocol rule
         * S-5).
         */
        BARRIER
    }

    private final Totem totem;
    private final EventLoop loop;
    private final Supplier<NodeNames> names;
    private final Runnable completed;
    private final LoopTimer warningTimer;

    private Phase phase = Phase.IDLE;
    private boolean complete;
    private RingId ring = RingId.NONE;
    private final Set<Integer> members = new HashSet<>();
    private final Set<Integer> responded = new HashSet<>();
    private SortedMap<Integer, ClusterService> localServices = new TreeMap<>();
    private final SortedSet<Integer> mergedServices = new TreeSet<>();
    private final Map<Integer, Set<Integer>> servicesByNode = new HashMap<>();
    private final List<Integer> order = new ArrayList<>();
    private int current;
    private long currentSinceNanos;
    private boolean processing;
    private @Nullable ByteBuffer unsent;

    /**
     * Creates an idle instance.
     *
     * @param completed runs when a round is complete
     */
    public Synchronisation(Totem totem, EventLoop loop, Supplier<NodeNames> names, Runnable completed) {
        this.totem = totem;
        this.loop = loop;
        this.names = names;
        this.completed = completed;
        warningTimer = loop.newTimer(this::warn);
    }

    /**
     * Returns whether the services are synchronised for the current ring, so that clients may send (protocol rule S-6).
     */
    public boolean isComplete() {
        return complete && phase == Phase.IDLE;
    }

    /** Returns whether a call of {@link ClusterService#syncProcess} is in progress. */
    public boolean isProcessing() {
        return processing;
    }

    /** Returns whether the service takes part in the current or last synchronisation. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    public boolean includes(ClusterService service) {
        return localServices.get(ServiceTable.slot(service)) == service;
    }

    /** Returns the service ids that a member announced for the current ring; empty until its list has arrived. */
    public Set<Integer> servicesOf(int nodeId) {
        return servicesByNode.getOrDefault(nodeId, Set.of());
    }

    /** Starts synchronising the services for a new ring, aborting any running synchronisation (protocol rule S-1). */
    public void start(
            RingId newRing,
            List<Integer> newMembers,
            List<Integer> transitional,
            SortedMap<Integer, ClusterService> services) {
        abort();
        ring = newRing;
        members.clear();
        members.addAll(newMembers);
        responded.clear();
        localServices = new TreeMap<>(services);
        servicesByNode.clear();
        mergedServices.clear();
        for (ClusterService service :
                localServices.headMap(ServiceTable.FIRST_LOCAL_SLOT).values()) {
            ServiceTable.guarded(service, s -> {
                if (s.needsBarrier()) {
                    mergedServices.add(s.id());
                }
            });
        }
        phase = Phase.SERVICE_BUILD;
        warningTimer.start(TimeUnit.SECONDS.toNanos(WARNING_INTERVAL_SECONDS));
        send(SyncMessages.serviceBuild(ring, mergedServices));
        for (ClusterService service : localServices.values()) {
            ServiceTable.guarded(service, s -> s.syncInit(transitional, newMembers, newRing));
        }
    }

    /** Aborts a running synchronisation for all services that are not yet activated (protocol rule S-1). */
    public void abort() {
        if (phase != Phase.IDLE) {
            for (ClusterService service : localServices.values()) {
                if (phase == Phase.SERVICE_BUILD || order.indexOf(service.id()) >= current) {
                    ServiceTable.guarded(service, ClusterService::syncAbort);
                }
            }
        }
        phase = Phase.IDLE;
        warningTimer.cancel();
        complete = false;
        unsent = null;
        order.clear();
        current = 0;
    }

    /** Adds a service that needs no synchronisation, and reports the current ring to it. */
    public void addWithoutRound(ClusterService service) {
        localServices.put(ServiceTable.slot(service), service);
        List<Integer> present = List.copyOf(new TreeSet<>(members));
        ServiceTable.guarded(service, s -> s.syncInit(present, present, ring));
        ServiceTable.guarded(service, ClusterService::syncActivate);
        ServiceTable.guarded(service, ClusterService::synchronised);
    }

    /**
     * Removes a detached service. If a synchronisation is running, this node still sends that service's barrier
     * message, because the other members wait for it.
     */
    public void forget(ClusterService service) {
        localServices.remove(ServiceTable.slot(service), service);
    }

    /** Handles a synchronisation message: a member's list of services, or its barrier message. */
    public void received(int senderNodeId, ByteBuffer message) {
        if (!SyncMessages.isWellFormed(message)) {
            LOG.warn(
                    "Dropped a malformed synchronisation message from node {}", Integer.toUnsignedString(senderNodeId));
            return;
        }
        if (phase == Phase.IDLE || !SyncMessages.ring(message).equals(ring) || !members.contains(senderNodeId)) {
            return; // The message belongs to an earlier ring (protocol rules S-3, S-5).
        }
        if (RequestHeader.id(message) == SyncMessages.SERVICE_BUILD) {
            if (phase == Phase.SERVICE_BUILD) {
                Set<Integer> listed = Set.copyOf(SyncMessages.services(message));
                servicesByNode.put(senderNodeId, listed);
                mergedServices.addAll(listed);
                if (responded.add(senderNodeId) && responded.containsAll(members)) {
                    order.addAll(mergedServices);
                    next(0);
                }
            }
        } else if (phase != Phase.SERVICE_BUILD && responded.add(senderNodeId) && responded.containsAll(members)) {
            ClusterService service = localServices.get(order.get(current));
            if (service != null) {
                ServiceTable.guarded(service, ClusterService::syncActivate);
            }
            next(current + 1);
        }
    }

    private void next(int index) {
        responded.clear();
        current = index;
        currentSinceNanos = loop.nanoTime();
        if (index < order.size()) {
            phase = Phase.PROCESS;
            totem.wantTokenSteps(true);
            // Queue the service's messages now. Waiting for the token first would add an empty rotation per service.
            step();
            return;
        }
        phase = Phase.IDLE;
        warningTimer.cancel();
        complete = true;
        totem.wantTokenSteps(false);
        completed.run();
    }

    /** Runs the next step of the synchronisation after this node has forwarded the token (protocol rule S-4). */
    public void tokenSent() {
        step();
    }

    private void step() {
        ByteBuffer waiting = unsent;
        if (waiting != null) {
            send(waiting);
            return;
        }
        if (phase == Phase.PROCESS && processCurrent()) {
            phase = Phase.BARRIER;
            send(SyncMessages.barrier(ring));
        } else if (phase != Phase.PROCESS) {
            totem.wantTokenSteps(false);
        }
    }

    private boolean processCurrent() {
        ClusterService service = localServices.get(order.get(current));
        if (service == null) {
            // Only other nodes run this service, so this node has no state to send before its barrier message (protocol
            // rule S-8).
            return true;
        }
        processing = true;
        try {
            if (service.syncProcess()) {
                return true;
            }
            if (service.id() <= ServiceTable.MAX_COROSYNC_ID
                    || loop.nanoTime() - currentSinceNanos < TimeUnit.SECONDS.toNanos(SERVICE_TIMEOUT_SECONDS)) {
                return false;
            }
            LOG.error(
                    "Service {} has not sent its state within {} s and is skipped for this ring, because all nodes wait for it",
                    service.name(),
                    SERVICE_TIMEOUT_SECONDS);
        } catch (RuntimeException | Error e) {
            ServiceTable.rethrowIfFatal(e);
            LOG.error("Service {} failed during synchronisation and is skipped for this ring", service.name(), e);
        } finally {
            processing = false;
        }
        forget(service);
        ServiceTable.guarded(service, ClusterService::syncAbort);
        return true;
    }

    private void send(ByteBuffer message) {
        boolean sent = totem.multicast(MessageGroup.SYNC, message, EMPTY);
        unsent = sent ? null : message;
        totem.wantTokenSteps(!sent || phase == Phase.PROCESS);
    }

    /** Logs the nodes that the synchronisation is still waiting for (protocol rule S-7). */
    private void warn() {
        LOG.warn(
                "The synchronisation of ring {} is not complete and still waits for {}: phase {} {}",
                ring,
                names.get().list(missing()),
                phase,
                phase == Phase.SERVICE_BUILD ? mergedServices : "of service " + order.get(current));
        warningTimer.start(TimeUnit.SECONDS.toNanos(WARNING_INTERVAL_SECONDS));
    }

    /** Returns a sentence about the nodes and the service that are awaited, or an empty string if no round runs. */
    public String describeWait() {
        if (phase == Phase.IDLE) {
            return "";
        }
        String subject = "the list of services";
        if (phase != Phase.SERVICE_BUILD) {
            ClusterService service = localServices.get(order.get(current));
            subject = "service " + order.get(current) + (service == null ? "" : " (" + service.name() + ")");
        }
        return "It waits for " + names.get().list(missing()) + " to synchronise " + subject + ".";
    }

    /** Returns the nodes that the synchronisation is waiting for. */
    Set<Integer> missing() {
        Set<Integer> missing = new TreeSet<>(members);
        missing.removeAll(responded);
        return phase == Phase.IDLE ? Set.of() : missing;
    }
}
