package carousel.engine.internal.service;

import carousel.api.config.ClusterConfiguration;
import carousel.api.log.Priority;
import carousel.api.process.ThreadStartException;
import carousel.api.service.BuiltInServiceIds;
import carousel.api.service.ClusterService;
import carousel.api.service.GroupService;
import carousel.api.service.LocalService;
import carousel.api.service.NodeFailureListener;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.service.ServiceTraffic;
import carousel.api.totem.MessageGroup;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The attached services, by id. Use it only on the event loop. An exception from one service is logged and does not
 * affect the others. A service whose id is in use waits until that id is free, so that a new version can be deployed
 * before the old one is removed.
 */
public final class ServiceTable {
    private static final Logger LOG = LoggerFactory.getLogger("SERV");
    private static final int DROPS_PER_LOG_LINE = 1000;
    private static final int VOTE_QUORUM = 5;
    static final int MAX_COROSYNC_ID = 7;

    /** The first table index for a {@link LocalService}, which sends no messages. Lower indexes are service ids. */
    static final int FIRST_LOCAL_SLOT = RequestHeader.MAX_SERVICE_ID + 1;

    private record Attached(ClusterService service, MessageCounts counts) {}

    private final TreeMap<Integer, ClusterService> services = new TreeMap<>();
    private final List<ClusterService> waiting = new ArrayList<>();

    /** The services and their counters indexed by id, for a fast lookup per message. */
    private final @Nullable Attached[] attached = new @Nullable Attached[RequestHeader.MAX_SERVICE_ID + 1];

    private Set<String> reportedConflicts = Set.of();
    private long dropped;

    /**
     * Returns a service's index in the table: its id, offset by {@link #FIRST_LOCAL_SLOT} for a {@link LocalService}.
     */
    public static int slot(ClusterService service) {
        return service instanceof LocalService ? FIRST_LOCAL_SLOT + service.id() : service.id();
    }

    /** Returns a live view of the attached services, keyed by their table index ({@link #slot}). */
    public SortedMap<Integer, ClusterService> bySlot() {
        return Collections.unmodifiableSortedMap(services);
    }

    /**
     * Returns the service names by id. A {@link LocalService} that shares its id with another service is listed under
     * its table index ({@link #slot}) instead.
     */
    public SortedMap<Integer, String> names() {
        TreeMap<Integer, String> names = new TreeMap<>();
        services.forEach(
                (slot, service) -> names.put(names.containsKey(service.id()) ? slot : service.id(), service.name()));
        return names;
    }

    /** Warns, once per conflict, about each service that uses the id of a configured built-in service. */
    public void reportIdConflicts(ClusterConfiguration configuration) {
        Set<String> conflicts = new HashSet<>();
        services.headMap(FIRST_LOCAL_SLOT).forEach((id, service) -> {
            if (services.containsKey(FIRST_LOCAL_SLOT + id)) {
                BuiltInServiceIds.conflict(service.name(), id, configuration).ifPresent(conflicts::add);
            }
        });
        conflicts.stream().filter(text -> !reportedConflicts.contains(text)).forEach(LOG::warn);
        reportedConflicts = conflicts;
    }

    /** Attaches a service. Returns false if its id is out of range or in use, or if it throws. */
    public boolean attach(ClusterService service, ServiceContext context) {
        if (service.id() < 0 || service.id() > RequestHeader.MAX_SERVICE_ID) {
            LOG.error(
                    "Service {} has the id {}, expected 0 to {}; it is not loaded",
                    service.name(),
                    service.id(),
                    RequestHeader.MAX_SERVICE_ID);
            return false;
        }
        ClusterService present = services.get(slot(service));
        if (present != null) {
            waiting.add(service);
            LOG.error(
                    "Service {} has the id {}, which service {} already uses; it will be loaded when that service is unloaded",
                    service.name(),
                    service.id(),
                    present.name());
            return false;
        }
        if (!guarded(service, s -> s.attach(context))) {
            return false;
        }
        services.put(slot(service), service);
        if (!(service instanceof LocalService)) {
            attached[service.id()] = new Attached(service, new MessageCounts(service.functions()));
        }
        LOG.info(Priority.NOTICE, "Service engine loaded: {} [{}]", service.description(), service.id());
        return true;
    }

    /** Detaches a service. Returns false if it was not attached. */
    public boolean detach(ClusterService service) {
        if (!services.remove(slot(service), service)) {
            waiting.remove(service);
            return false;
        }
        if (!(service instanceof LocalService)) {
            attached[service.id()] = null;
        }
        unload(service);
        return true;
    }

    /**
     * Removes and returns the first service that is waiting for this table index to become free, or null if there is
     * none.
     */
    public @Nullable ClusterService takeWaiting(int slot) {
        for (ClusterService service : waiting) {
            if (slot(service) == slot) {
                waiting.remove(service);
                return service;
            }
        }
        return null;
    }

    /**
     * Detaches all services. Services that Corosync lacks go first, by descending id, because they may depend on the
     * others. The rest follow in Corosync's order: votequorum, then ascending ids (services reference 1.1).
     */
    public void detachAll() {
        LOG.info(Priority.NOTICE, "Unloading all Corosync service engines.");
        waiting.clear();
        List<ClusterService> order =
                new ArrayList<>(services.tailMap(MAX_COROSYNC_ID, false).values());
        Collections.reverse(order);
        ClusterService voteQuorum = services.get(VOTE_QUORUM);
        if (voteQuorum != null) {
            order.add(voteQuorum);
        }
        services.headMap(MAX_COROSYNC_ID, true).forEach((id, service) -> {
            if (id != VOTE_QUORUM) {
                order.add(service);
            }
        });
        for (ClusterService service : order) {
            detach(service);
        }
    }

    private static void unload(ClusterService service) {
        guardedAgainstAll(service, ClusterService::detach);
        LOG.info(Priority.NOTICE, "Service engine unloaded: {}", service.description());
    }

    /**
     * Delivers a message to the service that its header names. Drops the message if that service is not attached
     * (totem-wire 12).
     */
    public void deliver(int senderNodeId, ByteBuffer message) {
        int length = message.remaining();
        int size = length < RequestHeader.LENGTH ? 0 : RequestHeader.size(message);
        int id = size == 0 ? 0 : RequestHeader.id(message);
        if (size < RequestHeader.LENGTH || size > length || RequestHeader.service(id) > RequestHeader.MAX_SERVICE_ID) {
            drop(senderNodeId, message);
            return;
        }
        Attached receiver = attached(RequestHeader.service(id));
        if (receiver == null) {
            return; // other nodes may run services that this one does not
        }
        ClusterService service = receiver.service;
        receiver.counts.received(RequestHeader.function(id));
        try {
            service.deliver(RequestHeader.function(id), senderNodeId, message);
        } catch (RuntimeException | Error e) {
            rethrowIfFatal(e);
            LOG.error(
                    "Service {} failed to handle a message of type {} from node {}",
                    service.name(),
                    RequestHeader.function(id),
                    Integer.toUnsignedString(senderNodeId),
                    e);
        }
    }

    /** Delivers a message without a request header to the services that subscribe to its group. */
    public void deliverToGroup(MessageGroup group, int senderNodeId, ByteBuffer message) {
        each(service -> {
            if (service instanceof GroupService reader && reader.group() == group) {
                reader.deliverToGroup(senderNodeId, message);
            }
        });
    }

    /** Counts a message that a service on this node has sent. */
    public void sent(ByteBuffer header) {
        int id = RequestHeader.id(header);
        Attached sender = attached(RequestHeader.service(id));
        if (sender != null) {
            sender.counts.sent(RequestHeader.function(id));
        }
    }

    /** Returns a service's message counts by function number. */
    public List<ServiceTraffic> traffic(int serviceId) {
        Attached service = attached(serviceId);
        return service == null ? List.of() : service.counts.get();
    }

    private @Nullable Attached attached(int serviceId) {
        return serviceId >= 0 && serviceId < attached.length ? attached[serviceId] : null;
    }

    /** Counts a malformed message and logs one in every thousand (simulator scenario 62). */
    private void drop(int senderNodeId, ByteBuffer message) {
        if (dropped++ % DROPS_PER_LOG_LINE == 0) {
            LOG.warn(
                    "Dropped a malformed message of {} bytes from node {} ({} so far)",
                    message.remaining(),
                    Integer.toUnsignedString(senderNodeId),
                    dropped);
        }
    }

    long dropped() {
        return dropped;
    }

    /** Calls every service and logs its failures. */
    public void each(Consumer<ClusterService> call) {
        for (ClusterService service : services.values()) {
            guarded(service, call);
        }
    }

    /**
     * Calls a service and logs any failure instead of throwing it, because the service may be third-party code or its
     * bundle may be stopping.
     *
     * @return whether the call returned normally
     */
    static boolean guarded(ClusterService service, Consumer<ClusterService> call) {
        try {
            call.accept(service);
            return true;
        } catch (RuntimeException | Error e) {
            rethrowIfFatal(e);
            LOG.error("Service {} failed", service.name(), e);
            return false;
        }
    }

    /** Tells the services that the node has failed. No failure of one service keeps the others from being told. */
    public void nodeFailed() {
        for (ClusterService service : services.values()) {
            if (service instanceof NodeFailureListener listener) {
                guardedAgainstAll(service, unused -> listener.nodeFailed());
            }
        }
    }

    private static void guardedAgainstAll(ClusterService service, Consumer<ClusterService> call) {
        try {
            guarded(service, call);
        } catch (OutOfMemoryError e) {
            LOG.error("Service {} failed", service.name(), e);
        }
    }

    /** Exhausted memory stops the node. A thread that cannot be started fails only the call that needed it. */
    static void rethrowIfFatal(Throwable failure) {
        if (failure instanceof OutOfMemoryError error && !ThreadStartException.matches(error)) {
            throw error;
        }
    }
}
