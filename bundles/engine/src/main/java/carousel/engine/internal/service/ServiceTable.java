package carousel.engine.internal.service;

import carousel.api.internal.ServiceAttachments.Attachment;
import carousel.api.internal.ServiceAttachments.State;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.log.Priority;
import carousel.api.internal.service.GroupService;
import carousel.api.internal.service.LocalService;
import carousel.api.internal.service.NodeFailureListener;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.process.ThreadStartException;
import carousel.api.service.ClusterService;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.service.ServiceTraffic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The attached services, by id. Use it only on the event loop. An exception from one service is logged and does not
 * affect the others. A service whose id is in use waits until that id is free, so that a new version can be deployed
 * before the old one is removed.
 */
public final class ServiceTable {
    private static final Logger LOG = SubsystemLog.of("SERV");
    private static final int DROPS_PER_LOG_LINE = 1000;
    private static final int VOTE_QUORUM = 5;
    static final int MAX_COROSYNC_ID = 7;

    /** The first table index for a {@link LocalService}, which sends no messages. Lower indexes are service ids. */
    static final int FIRST_LOCAL_SLOT = RequestHeader.MAX_SERVICE_ID + 1;

    private record Attached(ClusterService service, MessageCounts counts) {}

    private final TreeMap<Integer, ClusterService> services = new TreeMap<>();

    /** The services that wait for their id or have failed, in the order of their arrival. */
    private final Map<ClusterService, Attachment> unattached = new LinkedHashMap<>();

    /** The services and their counters indexed by id, for a fast lookup per message. */
    private final @Nullable Attached[] attached = new @Nullable Attached[RequestHeader.MAX_SERVICE_ID + 1];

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

    /** Runs a step that attaches a service. If the service throws, it records the error and returns false. */
    public boolean attempt(ClusterService service, BooleanSupplier step) {
        try {
            return step.getAsBoolean();
        } catch (RuntimeException | Error e) {
            rethrowIfFatal(e);
            LOG.error("Service {} failed", nameOf(service), e);
            unattached.put(service, new Attachment(nameOf(service), -1, State.FAILED, e.toString()));
            return false;
        }
    }

    /** Attaches a service. Returns false if its id is out of range or in use, or if it throws. */
    public boolean attach(ClusterService service, ServiceContext context) {
        return attempt(service, () -> add(service, context));
    }

    private boolean add(ClusterService service, ServiceContext context) {
        // These calls come first, so that a service which throws in one of them is not left half attached.
        int id = service.id();
        String name = service.name();
        String description = service.description();
        MessageCounts counts = new MessageCounts(service.functions());
        if (id < 0 || id > RequestHeader.MAX_SERVICE_ID) {
            LOG.error(
                    "Service {} has the id {}, expected 0 to {}; it is not loaded",
                    name,
                    id,
                    RequestHeader.MAX_SERVICE_ID);
            String error = "its id is " + id + ", expected 0 to " + RequestHeader.MAX_SERVICE_ID;
            unattached.put(service, new Attachment(name, -1, State.FAILED, error));
            return false;
        }
        ClusterService present = services.get(slot(service));
        if (present != null) {
            String need = "the id " + id + ", which the service " + nameOf(present) + " uses";
            unattached.put(service, new Attachment(name, slot(service), State.WAITING, need));
            LOG.error(
                    "Service {} has the id {}, which service {} already uses; it will be loaded when that service is unloaded",
                    name,
                    id,
                    nameOf(present));
            return false;
        }
        service.attach(context);
        services.put(slot(service), service);
        if (!(service instanceof LocalService)) {
            attached[id] = new Attached(service, counts);
        }
        LOG.info(Priority.NOTICE, "Service engine loaded: {} [{}]", description, id);
        return true;
    }

    /** Detaches a service. Returns false if it was not attached. */
    public boolean detach(ClusterService service) {
        unattached.remove(service);
        int slot = attachedSlot(service);
        if (slot < 0) {
            return false;
        }
        services.remove(slot);
        if (slot < FIRST_LOCAL_SLOT) {
            attached[slot] = null;
        }
        unload(service);
        return true;
    }

    /** Returns the table index of an attached service, or -1. It calls no method of the service, which may throw. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    private int attachedSlot(ClusterService service) {
        return services.entrySet().stream()
                .filter(entry -> entry.getValue() == service)
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElse(-1);
    }

    /** Removes and returns the services that wait for this table index, in the order of their arrival. */
    public List<ClusterService> takeWaiting(int slot) {
        List<ClusterService> waiting = unattached.entrySet().stream()
                .filter(entry -> entry.getValue().slot() == slot)
                .map(Map.Entry::getKey)
                .toList();
        waiting.forEach(unattached::remove);
        return waiting;
    }

    /** Returns the state of a service that was offered to the node. */
    public Attachment attachment(ClusterService service) {
        int slot = attachedSlot(service);
        return unattached.getOrDefault(
                service, new Attachment(nameOf(service), slot, slot < 0 ? State.UNWANTED : State.ATTACHED, ""));
    }

    /** Returns a problem for each service that has failed to attach, or whose id another service uses. */
    public List<Problem> problems() {
        return unattached.values().stream().map(ServiceTable::problem).toList();
    }

    private static Problem problem(Attachment service) {
        String name = service.name();
        String detail = service.detail().lines().findFirst().orElse("");
        return service.state() == State.WAITING
                ? new Problem(
                        Problem.Severity.WARNING,
                        "service_id_conflict",
                        name,
                        "The service " + name + " does not run, because it waits for " + detail + ".",
                        "Give one of them another id, or remove it. \"carousel services\" there shows their bundles.")
                : new Problem(
                        Problem.Severity.WARNING,
                        "service_failed",
                        name,
                        "The service " + name + " could not be attached: " + detail + ".",
                        "Replace or remove its bundle. The log has the details.");
    }

    /** Returns a service's name for a message, or the name of its class if the service throws. */
    public static String nameOf(ClusterService service) {
        try {
            return String.valueOf(service.name());
        } catch (RuntimeException | LinkageError e) {
            return service.getClass().getName();
        }
    }

    /**
     * Detaches all services. Services that Corosync lacks go first, by descending id, because they may depend on the
     * others. The rest follow in Corosync's order: votequorum, then ascending ids (services reference 1.1).
     */
    public void detachAll() {
        LOG.info(Priority.NOTICE, "Unloading all Corosync service engines.");
        unattached.clear();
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
            LOG.error("Service {} failed", nameOf(service), e);
            return false;
        }
    }

    /** Tells the services that the node has failed. No failure of one service keeps the others from being told. */
    public void nodeFailed() {
        for (ClusterService service : services.values()) {
            if (service instanceof NodeFailureListener listener) {
                guardedAgainstAll(service, _ -> listener.nodeFailed());
            }
        }
    }

    private static void guardedAgainstAll(ClusterService service, Consumer<ClusterService> call) {
        try {
            guarded(service, call);
        } catch (OutOfMemoryError e) {
            LOG.error("Service {} failed", nameOf(service), e);
        }
    }

    /** Exhausted memory stops the node. A thread that cannot be started fails only the call that needed it. */
    static void rethrowIfFatal(Throwable failure) {
        if (failure instanceof OutOfMemoryError error && !ThreadStartException.matches(error)) {
            throw error;
        }
    }
}
