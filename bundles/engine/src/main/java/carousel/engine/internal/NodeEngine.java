package carousel.engine.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.LoggingConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.ForeignSenders;
import carousel.api.internal.NodeNames;
import carousel.api.internal.RingProgress;
import carousel.api.internal.ServiceAttachments.Attachment;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetFactory;
import carousel.api.internal.log.Priority;
import carousel.api.internal.service.GroupService;
import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.Totem;
import carousel.api.internal.totem.TotemFactory;
import carousel.api.internal.totem.TotemListener;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.LinkStatus;
import carousel.api.loop.EventLoop;
import carousel.api.node.NodeStatus;
import carousel.api.service.ClusterService;
import carousel.api.totem.Lease;
import carousel.api.totem.LeaseListener;
import carousel.engine.internal.health.RingProblems;
import carousel.engine.internal.process.SchedulingMonitor;
import carousel.engine.internal.reload.ConfigurationChanges;
import carousel.engine.internal.reload.FileOperations;
import carousel.engine.internal.reload.HostNameTracker;
import carousel.engine.internal.reload.LogChanges;
import carousel.engine.internal.reload.RunningConfiguration;
import carousel.engine.internal.ring.MembershipLog;
import carousel.engine.internal.ring.RingOverLinks;
import carousel.engine.internal.service.ServiceTable;
import carousel.engine.internal.service.Synchronisation;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs one node: connects the ring and its links ({@link RingOverLinks}) with the cluster services, which access the
 * node through {@link EngineServiceContext}. Call all methods on the event loop.
 */
final class NodeEngine implements TotemListener, ConfigurationChanges.Node {
    private static final Logger LOG = SubsystemLog.of("MAIN");
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** The delay before the ring starts, which lets services and links initialise (protocol rule A-3). */
    private static final long START_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Provides configuration changes and controls the process that the node runs in. */
    interface Owner extends ConfigurationChanges.Source {
        Path stateDirectory();

        /** Resolves a host name without blocking. */
        CompletableFuture<List<InetAddress>> lookUp(String hostName);

        void log(LoggingConfiguration settings) throws IOException;

        /** Signals that all services are synchronised with the ring. */
        void synchronised();

        /** Signals a fatal error before any service is called, because such a call may never return. */
        default void failing(Throwable cause) {}

        /** Signals that the node has stopped after a fatal error. */
        void failed(Throwable cause);

        /** Requests a clean shutdown of the process. */
        void shutDown();

        /** Exits the process with this status. The node is already closed. */
        void exit(int status);
    }

    private final RunningConfiguration live;
    private final EventLoop loop;
    private final Owner owner;
    private final ServiceTable services = new ServiceTable();
    private final RingOverLinks ring;
    private final Knet knet;
    private final Totem totem;
    private final Synchronisation synchronisation;
    private final SchedulingMonitor schedulingWatch;
    private final ConfigurationChanges changes;
    private final HostNameTracker hostNames;
    private final EngineServiceContext port;
    private final MembershipLog membershipLog = new MembershipLog();
    private List<Integer> transitionalMembers = List.of();
    /**
     * Counts down the two conditions for starting the ring: the start delay has passed, and all components are ready.
     */
    private int pendingStartConditions = 2;

    private boolean started;
    private boolean hasSynchronised;
    /** Set while a newly attached service waits for the next ring, which will synchronise it. */
    private boolean outdated;

    private boolean stopped;
    /** The callback to run when the node has left the ring; null unless the node is leaving. */
    private @Nullable Runnable whenLeft;
    /** Set when a service's message was rejected, because a synchronisation was running or the queue was full. */
    private boolean hasRejectedMessage;

    NodeEngine(
            ClusterConfiguration configuration,
            EventLoop loop,
            KnetFactory knetFactory,
            TotemFactory totemFactory,
            RingStore ringStore,
            Owner owner) {
        this.loop = loop;
        this.owner = owner;
        schedulingWatch = new SchedulingMonitor(loop, this::toleratedPauseMillis);
        ring = new RingOverLinks(
                configuration, loop, knetFactory, totemFactory, ringStore, this, schedulingWatch::afterHeartbeat);
        knet = ring.knet();
        totem = ring.totem();
        FileOperations files = new FileOperations(loop, this::toleratedPauseMillis);
        live = new RunningConfiguration(configuration, knet, totem, new LogChanges(files, owner::log));
        synchronisation = new Synchronisation(totem, loop, () -> NodeNames.of(configuration()), this::synchronised);
        changes = new ConfigurationChanges(owner, live, loop, files, this);
        hostNames = new HostNameTracker(live, knet::links, owner::lookUp, this, loop);
        port = new EngineServiceContext(
                this, loop, live, changes, new NodeCounters(knet, totem, services, schedulingWatch), owner);
    }

    /** Configures the links immediately. The ring starts after a short delay and after {@link #componentsReady}. */
    void start() {
        live.openLinks();
        hostNames.schedule();
        loop.newTimer(this::startRingWhenReady).start(START_DELAY_NANOS);
    }

    /** Returns the error of a link whose local address another process uses, or null if there is none. */
    @Nullable
    String addressInUse() {
        return knet.links().stream()
                .filter(LinkStatus::isAddressTaken)
                .map(LinkStatus::problem)
                .findFirst()
                .orElse(null);
    }

    /** Signals that all services for the first ring are attached. Call it once. */
    void componentsReady() {
        startRingWhenReady();
    }

    private void startRingWhenReady() {
        if (--pendingStartConditions == 0 && !stopped) {
            started = true;
            totem.start();
            schedulingWatch.start();
        }
    }

    /**
     * Attaches a service if the configuration enables it. If the ring is already running and the service needs
     * synchronisation, forms a new ring of the same members.
     */
    void attach(ClusterService service) {
        if (stopped || !admit(service) || !started) {
            return;
        }
        if (synchronisation.isComplete() && !service.needsSynchronisation()) {
            synchronisation.addWithoutRound(service);
        } else {
            outdated = true;
            totem.gather();
        }
    }

    private boolean admit(ClusterService service) {
        boolean attached = services.attempt(service, () -> {
            if (!service.isWanted(live.get())) {
                return false;
            }
            if (service instanceof GroupService reader) {
                reader.openGroup(message -> mayMulticast() && totem.multicast(reader.group(), message, EMPTY));
            }
            return services.attach(service, port);
        });
        return attached;
    }

    Attachment attachment(ClusterService service) {
        return services.attachment(service);
    }

    /**
     * Detaches a service, and attaches any other service that is waiting to use the same id. If the detached service
     * could not send its final messages, forms a new ring, whose synchronisation shows the other members that the
     * service is gone.
     */
    void detach(ClusterService service) {
        hasRejectedMessage = false;
        if (!services.detach(service)) {
            return;
        }
        synchronisation.forget(service);
        boolean messageRejected = hasRejectedMessage;
        boolean replaced = false;
        for (ClusterService next : services.takeWaiting(ServiceTable.slot(service))) {
            replaced |= admit(next);
        }
        if (started && (messageRejected || replaced)) {
            totem.gather();
        }
    }

    /**
     * Detaches the services, leaves the ring and closes the links, in this order.
     *
     * @param done runs when everything is closed
     */
    void stop(Runnable done) {
        if (stopped) {
            done.run();
            return;
        }
        detachServices();
        stopped = true;
        whenLeft = done;
        totem.leave(this::left);
    }

    /** A running synchronisation continues, because the other members and this node's queued messages wait for it. */
    private void detachServices() {
        List.copyOf(services.bySlot().values()).forEach(synchronisation::forget);
        services.detachAll();
    }

    private void left() {
        Runnable done = whenLeft;
        whenLeft = null;
        close();
        if (done != null) {
            done.run();
        }
    }

    private void close() {
        schedulingWatch.stop();
        synchronisation.abort();
        knet.close();
    }

    RingOverLinks ring() {
        return ring;
    }

    NodeStatus status() {
        ClusterConfiguration configuration = live.get();
        TreeMap<Integer, String> nodeNames = new TreeMap<>();
        configuration.nodes().forEach(node -> nodeNames.put(node.nodeId(), node.name()));
        CompressionSettings compression = configuration.knet().compression();
        CryptoSettings crypto = configuration.knet().crypto();
        return new NodeStatus(
                configuration.clusterName(),
                configuration.local().nodeId(),
                configuration.local().name(),
                nodeNames,
                totem.status(),
                isUpToDate(),
                services.names(),
                knet.links(),
                knet.statistics(),
                knet.dataMtuBytes(),
                compression == null ? "none" : compression.model(),
                crypto == null ? "none" : crypto.toString());
    }

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (totem instanceof RingProgress progress && started) {
            RingProblems.halt(
                            status(),
                            TimeUnit.NANOSECONDS.toMillis(progress.sinceProgressNanos()),
                            configuration().totem().tokenMillis(),
                            synchronisation.describeWait())
                    .ifPresent(problems::add);
        }
        if (!hasSynchronised && problems.isEmpty()) {
            problems.add(RingProblems.STARTING);
        }
        problems.addAll(services.problems());
        if (isUpToDate()) {
            services.bySlot().values().stream()
                    .filter(service -> !synchronisation.includes(service))
                    .forEach(service -> problems.add(RingProblems.skipped(service.name())));
        }
        return problems;
    }

    @Override
    public void delivered(MessageGroup group, int senderNodeId, ByteBuffer message) {
        switch (group) {
            case SYNC -> synchronisation.received(senderNodeId, message);
            case EXECUTIVE -> services.deliver(senderNodeId, message);
            case YKD -> services.deliverToGroup(group, senderNodeId, message);
        }
    }

    @Override
    public void configurationChanged(ConfigurationChange change) {
        switch (change.kind()) {
            case TRANSITIONAL -> {
                transitionalMembers = change.members();
                synchronisation.abort();
            }
            case REGULAR -> {
                List<Integer> transitional = transitionalMembers.stream()
                        .filter(change.members()::contains)
                        .toList();
                outdated = false;
                membershipLog.formed(change.members(), transitional);
                synchronisation.start(change.ring(), change.members(), transitional, services.bySlot());
            }
        }
    }

    @Override
    public void tokenSent() {
        synchronisation.tokenSent();
    }

    @Override
    public void leaseChanged(Lease lease) {
        schedulingWatch.toleratedPauseChanged();
        services.each(service -> {
            if (service instanceof LeaseListener listener) {
                listener.leaseChanged(lease);
            }
        });
    }

    private long toleratedPauseMillis() {
        long millis = totem.lease().times().toleratedPauseMillis();
        return millis > 0 ? millis : configuration().totem().tokenMillis(); // a satellite has no ring timers
    }

    @Override
    public void sendQueueAvailable() {
        if (synchronisation.isComplete()) {
            eachSynchronised(ClusterService::sendQueueAvailable);
        }
    }

    private void synchronised() {
        totem.synchronised();
        hasSynchronised = true;
        if (stopped) {
            return;
        }
        LOG.info(Priority.NOTICE, "Completed service synchronization, ready to provide service.");
        eachSynchronised(ClusterService::synchronised);
        owner.synchronised();
    }

    /** Calls the services that took part in the last synchronisation, but not those that were attached since. */
    private void eachSynchronised(Consumer<ClusterService> call) {
        services.each(service -> {
            if (synchronisation.includes(service)) {
                call.accept(service);
            }
        });
    }

    @Override
    public void failed(Throwable cause) {
        if (!stopped) {
            stopped = true;
            try {
                owner.failing(cause);
                services.nodeFailed(); // before they are detached, so that the watchdog stays armed
                detachServices();
                close();
            } finally {
                owner.failed(cause);
            }
        } else if (whenLeft != null) {
            LOG.warn("The node could not leave the ring cleanly: {}", cause.toString());
            left();
        }
    }

    /** Returns whether the synchronisation is complete, so that services may send. */
    boolean isSynchronised() {
        return !stopped && synchronisation.isComplete();
    }

    /** Returns whether all attached services are synchronised. */
    boolean isUpToDate() {
        return isSynchronised() && !outdated;
    }

    /** Sends a service's message to all members. Returns false during a synchronisation or if the queue is full. */
    boolean multicast(ByteBuffer header, ByteBuffer payload) {
        return sent(mayMulticast() && totem.multicast(MessageGroup.EXECUTIVE, header, payload), header);
    }

    /** Sends a service's message on behalf of a node that is not a ring member, such as a satellite. */
    boolean multicastAs(int senderNodeId, ByteBuffer header, ByteBuffer payload) {
        return sent(mayMulticast() && totem.multicastAs(senderNodeId, MessageGroup.EXECUTIVE, header, payload), header);
    }

    void retainForeignSenders(Set<Integer> nodeIds) {
        if (totem instanceof ForeignSenders senders) {
            senders.retainForeignSenders(nodeIds);
        }
    }

    private boolean sent(boolean sent, ByteBuffer header) {
        if (sent) {
            services.sent(header);
        }
        hasRejectedMessage |= !sent;
        return sent;
    }

    /**
     * Returns whether a service may queue a message now. During a synchronisation, only {@code syncProcess} may: a
     * message queued after this node's barrier message would be left unsent in the transitional send queue.
     */
    private boolean mayMulticast() {
        return !stopped && (synchronisation.isComplete() || synchronisation.isProcessing());
    }

    Set<Integer> servicesOf(int nodeId) {
        return synchronisation.servicesOf(nodeId);
    }

    ClusterConfiguration configuration() {
        return live.get();
    }

    CompletableFuture<ReloadPlan> reloadLocally() {
        return changes.reloadLocally();
    }

    Channel openChannel(int number, ChannelListener listener) {
        return knet.openChannel(number, listener);
    }

    /** Forms a new ring of the same members. */
    void gather() {
        totem.gather();
    }

    /** Stops the node immediately, without notifying the other members. */
    void abandon() {
        if (!stopped) {
            stopped = true;
            services.nodeFailed();
            totem.close();
            close();
        }
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public boolean isMember(int nodeId) {
        return totem.status().members().contains(nodeId);
    }

    @Override
    public void changed(ReloadPlan change, BiConsumer<ClusterService, ReloadPlan> notification) {
        schedulingWatch.toleratedPauseChanged();
        hostNames.schedule();
        services.each(service -> notification.accept(service, change));
    }
}
