package carousel.engine.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.LoggingConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.Knet;
import carousel.api.knet.KnetFactory;
import carousel.api.knet.LinkStatus;
import carousel.api.log.Priority;
import carousel.api.loop.EventLoop;
import carousel.api.node.NodeStatus;
import carousel.api.service.ClusterService;
import carousel.api.service.GroupService;
import carousel.api.service.NodeFailureListener;
import carousel.api.totem.ConfigurationChange;
import carousel.api.totem.MessageGroup;
import carousel.api.totem.RingStore;
import carousel.api.totem.Totem;
import carousel.api.totem.TotemFactory;
import carousel.api.totem.TotemListener;
import carousel.engine.internal.process.SchedulingMonitor;
import carousel.engine.internal.reload.ConfigurationChanges;
import carousel.engine.internal.reload.FileOperations;
import carousel.engine.internal.reload.LogChanges;
import carousel.engine.internal.reload.RunningConfiguration;
import carousel.engine.internal.ring.MembershipLog;
import carousel.engine.internal.ring.RingOverLinks;
import carousel.engine.internal.service.ServiceTable;
import carousel.engine.internal.service.Synchronisation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running node: starts and stops it, and lets its services follow the ring. Below are the ring and the links ({@link RingOverLinks}),
 * above the services, which see the node as a {@link EngineServiceContext}. Everything happens on the node's loop; the methods are to be called there.
 */
final class NodeEngine implements TotemListener, ConfigurationChanges.Node {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** Services and links get this long to settle before the ring is looked for. */
    private static final long START_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Reads the file again, and what to do about the process; from whoever made the node. */
    interface Owner extends ConfigurationChanges.Source {
        /** Where the node keeps what must outlive it. */
        Path stateDirectory();

        /** Sends the log elsewhere. */
        void log(LoggingConfiguration settings) throws IOException;

        /** Every service is up to date with the ring. */
        void synchronised();

        /** The node cannot go on and has stopped. */
        void failed(Throwable cause);

        /** The process is to end in order. */
        void shutDown();

        /** The node is closed, and the process is to end with this status. */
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
    private final EngineServiceContext port;
    private final MembershipLog membershipLog = new MembershipLog();
    private List<Integer> transitionalMembers = List.of();
    /** Until the ring is looked for: links have their time, and the node is whole. */
    private int pendingStartConditions = 2;

    private boolean started;
    /** A service came that the present ring does not know: a new one is on its way. */
    private boolean outdated;

    private boolean stopped;
    /** Set while the node leaves the ring. */
    private @Nullable Runnable whenLeft;
    /** Set when a message of a service was not taken: a round runs, or there is no room. */
    private boolean hasRejectedMessage;

    /**
     * Builds the node; {@link #start} lets it look for others.
     *
     * @param owner asked for the file, and told when the node or the process is to end
     */
    NodeEngine(
            ClusterConfiguration configuration,
            EventLoop loop,
            KnetFactory knetFactory,
            TotemFactory totemFactory,
            RingStore ringStore,
            Owner owner) {
        this.loop = loop;
        this.owner = owner;
        ring = new RingOverLinks(configuration, loop, knetFactory, totemFactory, ringStore, this);
        knet = ring.knet();
        totem = ring.totem();
        FileOperations files =
                new FileOperations(loop, () -> configuration().totem().tokenMillis());
        live = new RunningConfiguration(configuration, knet, totem, new LogChanges(files, owner::log));
        synchronisation = new Synchronisation(totem, loop, this::synchronised);
        schedulingWatch = new SchedulingMonitor(loop, configuration.totem().tokenMillis());
        port = new EngineServiceContext(
                this,
                loop,
                live,
                new ConfigurationChanges(owner, live, loop, files, this),
                new NodeCounters(knet, totem, services, schedulingWatch),
                owner);
    }

    /** Configures the links at once and starts the ring a moment later, when the node is {@link #componentsReady}. */
    void start() {
        live.openLinks();
        loop.newTimer(this::startRingWhenReady).start(START_DELAY_NANOS);
    }

    /** The local address of a link that another process has, and the system's word for it; null when there is none. */
    @Nullable
    String addressInUse() {
        return knet.links().stream()
                .filter(LinkStatus::isAddressTaken)
                .map(LinkStatus::problem)
                .findFirst()
                .orElse(null);
    }

    /** Nothing is to come any more that the first ring should know. Called once. */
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

    /** Adds a service that the configuration wants; when the ring turns already, a new ring of the same members brings the service up to date if it needs that. */
    void attach(ClusterService service) {
        if (stopped || !service.isWanted(live.get()) || !admit(service) || !started) {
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
        if (service instanceof GroupService reader) {
            reader.openGroup(message -> mayMulticast() && totem.multicast(reader.group(), message, EMPTY));
        }
        boolean attached = services.attach(service, port);
        services.reportIdConflicts(live.get());
        return attached;
    }

    /**
     * Removes a service, and lets in one that waits for its id. What it could not say to the others (a round runs, or the queue is
     * full) they learn from a new ring's round, in which it is missing.
     */
    void detach(ClusterService service) {
        hasRejectedMessage = false;
        if (!services.detach(service)) {
            return;
        }
        synchronisation.forget(service);
        boolean messageRejected = hasRejectedMessage;
        ClusterService next = services.takeWaiting(ServiceTable.slot(service));
        boolean replaced = next != null && admit(next);
        if (started && (messageRejected || replaced)) {
            totem.gather();
        }
    }

    /**
     * Services say goodbye, then the node leaves the ring, then the links are closed.
     *
     * @param done run when nothing is left open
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

    /** While the last round is still complete: services may multicast. */
    private void detachServices() {
        List.copyOf(services.bySlot().values()).forEach(synchronisation::forget);
        services.detachAll();
        synchronisation.abort();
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
        synchronisation.abort(); // of a ring that came while the node left
        knet.close();
    }

    RingOverLinks ring() {
        return ring;
    }

    /** How the node stands. */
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
                synchronisation.isComplete(),
                services.names(),
                knet.links(),
                knet.statistics(),
                knet.dataMtuBytes(),
                compression == null ? "none" : compression.model(),
                crypto == null ? "none" : crypto.toString());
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
    public void sendQueueAvailable() {
        if (synchronisation.isComplete()) {
            eachSynchronised(ClusterService::sendQueueAvailable);
        }
    }

    private void synchronised() {
        totem.synchronised();
        LOG.info(Priority.NOTICE, "Completed service synchronization, ready to provide service.");
        eachSynchronised(ClusterService::synchronised);
        owner.synchronised();
    }

    /** Not those that came after the round began: theirs is the next one. */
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
            reportFailure();
            detachServices();
            close();
            owner.failed(cause);
        } else if (whenLeft != null) {
            LOG.warn("The node did not leave the ring in order: {}", cause.toString());
            left();
        }
    }

    /** Notifies the services before they are detached, so that the watchdog stays armed. */
    private void reportFailure() {
        services.each(service -> {
            if (service instanceof NodeFailureListener listener) {
                listener.nodeFailed();
            }
        });
    }

    /** Whether a synchronisation is complete, so that services may send. */
    boolean isSynchronised() {
        return !stopped && synchronisation.isComplete();
    }

    /** Whether the ring knows all services that are there. */
    boolean isUpToDate() {
        return isSynchronised() && !outdated;
    }

    /** Sends a message of a service to all members; false when a round runs or there is no room. */
    boolean multicast(ByteBuffer header, ByteBuffer payload) {
        return sent(mayMulticast() && totem.multicast(MessageGroup.EXECUTIVE, header, payload), header);
    }

    /** Sends a message of a service in the name of a node outside of the ring. */
    boolean multicastAs(int senderNodeId, ByteBuffer header, ByteBuffer payload) {
        return sent(mayMulticast() && totem.multicastAs(senderNodeId, MessageGroup.EXECUTIVE, header, payload), header);
    }

    private boolean sent(boolean sent, ByteBuffer header) {
        if (sent) {
            services.sent(header);
        }
        hasRejectedMessage |= !sent;
        return sent;
    }

    /** Not while a round waits for others: what is queued behind the own barrier would stay when the round is over. */
    private boolean mayMulticast() {
        return !stopped && (synchronisation.isComplete() || synchronisation.isProcessing());
    }

    /** See {@link Synchronisation#servicesOf}. */
    Set<Integer> servicesOf(int nodeId) {
        return synchronisation.servicesOf(nodeId);
    }

    /** What the node runs with. */
    ClusterConfiguration configuration() {
        return live.get();
    }

    /** See {@link Knet#openChannel}. */
    Channel openChannel(int number, ChannelListener listener) {
        return knet.openChannel(number, listener);
    }

    /** Forms a new ring of the same members. */
    void gather() {
        totem.gather();
    }

    /** Ends the node at once, without a word to the other members. */
    void abandon() {
        if (!stopped) {
            stopped = true;
            reportFailure();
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
        schedulingWatch.setTokenMillis(change.next().totem().tokenMillis());
        services.reportIdConflicts(change.next());
        services.each(service -> notification.accept(service, change));
    }
}
