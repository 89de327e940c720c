package carousel.itest.simulator;

import carousel.api.config.AccessRules;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.LoggingConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.config.SystemConfiguration;
import carousel.api.internal.totem.Totem;
import carousel.api.knet.KnetSettings;
import carousel.api.loop.EventLoop;
import carousel.api.service.ClusterService;
import carousel.api.service.NodeControl;
import carousel.api.service.ServiceContext;
import carousel.api.totem.Lease;
import carousel.api.totem.LeaseListener;
import carousel.api.totem.RingId;
import carousel.api.totem.TotemSettings;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the quorum services of one incarnation of a node. */
final class VotingMember implements ServiceContext {
    private static final int FUNCTION = 0xffff;

    private final int nodeId;
    private final EventLoop loop;
    private final VoteCounter counter;
    private final List<ClusterService> services;
    private final NodeControl control;
    private ClusterConfiguration configuration;
    private boolean sawOtherConfiguration;
    private boolean synchronised;
    private boolean processing;
    /** The effects that each member applies when it delivers this node's next message. */
    private List<Consumer<VotingMember>> unsent = new ArrayList<>();

    /** The number of messages with effects that this node sent after a synchronisation and has not yet delivered. */
    int inFlight;
    /** The number of messages with effects that this node has delivered since the ring formed. */
    int received;

    /**
     * Attaches the services.
     *
     * @param ring the ring that uses the votes and provides the lease, or null
     */
    VotingMember(int nodeId, EventLoop loop, VoteCounter counter, QuorumConfiguration file, @Nullable Totem ring) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.counter = counter;
        services = counter.services();
        configuration = configuration(nodeId, file);
        control = RingControl.of(this::configuration, ring);
        services.forEach(service -> service.attach(this));
    }

    private static ClusterConfiguration configuration(int nodeId, QuorumConfiguration file) {
        return new ClusterConfiguration(
                Path.of("corosync.conf"),
                new TreeMap<>(),
                new TreeMap<>(),
                "simulated",
                TotemSettings.defaults(nodeId, 1000),
                KnetSettings.defaults(nodeId),
                new TreeMap<>(),
                List.of(),
                0,
                Path.of("state"),
                SystemConfiguration.defaults(),
                LoggingConfiguration.defaults(),
                file,
                AccessRules.rootOnly(),
                List.of());
    }

    private ClusterConfiguration configuration() {
        return configuration;
    }

    /** Returns whether the node has read this configuration, and has since received no votes based on another one. */
    boolean uses(QuorumConfiguration file) {
        return !sawOtherConfiguration && file.equals(configuration.quorum());
    }

    VoteCounter counter() {
        return counter;
    }

    void leaseChanged(Lease lease) {
        for (ClusterService service : services) {
            if (service instanceof LeaseListener listener) {
                listener.leaseChanged(lease);
            }
        }
    }

    /** Reloads the configuration. */
    void reread(QuorumConfiguration file) {
        sawOtherConfiguration = false;
        ClusterConfiguration before = configuration;
        configuration = configuration(nodeId, file);
        ReloadPlan change = new ReloadPlan(
                before, configuration, new TreeMap<>(), List.of(), List.of(), List.of(), List.of(), new TreeSet<>());
        services.forEach(service -> service.configurationReread(change));
    }

    /** Makes every member apply an effect at the same position in the message order. */
    void applyOnAll(Consumer<VotingMember> effect) {
        unsent.add(effect);
    }

    /** Removes and returns the effects to attach to the next message. */
    List<Consumer<VotingMember>> takeUnsent() {
        List<Consumer<VotingMember>> taken = unsent;
        unsent = new ArrayList<>();
        return taken;
    }

    /** Returns whether the node has no pending messages. */
    boolean isIdle() {
        return unsent.isEmpty() && inFlight == 0;
    }

    void ringFormed(List<Integer> transitional, List<Integer> members, RingId ring) {
        synchronised = false;
        received = 0;
        services.forEach(service -> service.syncInit(transitional, members, ring));
    }

    /** Lets the services queue their synchronisation messages. */
    void process() {
        processing = true;
        for (ClusterService service : services) {
            if (!service.syncProcess()) {
                throw new IllegalStateException(service.name() + " waits, and nothing was refused");
            }
        }
        processing = false;
    }

    void activate() {
        services.forEach(ClusterService::syncActivate);
    }

    void synchronised() {
        synchronised = true;
        services.forEach(ClusterService::synchronised);
    }

    @Override
    public int nodeId() {
        return nodeId;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public boolean isSynchronised() {
        return synchronised;
    }

    @Override
    public boolean multicast(ByteBuffer header, ByteBuffer payload) {
        if (!synchronised && !processing) {
            return false;
        }
        byte[] message = new byte[header.remaining()];
        header.get(header.position(), message);
        QuorumConfiguration file = configuration.quorum();
        applyOnAll(member -> member.deliver(nodeId, file, message));
        return true;
    }

    private void deliver(int sender, QuorumConfiguration file, byte[] message) {
        sawOtherConfiguration |= !file.equals(configuration.quorum());
        ByteBuffer buffer = ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN);
        services.get(0).deliver(buffer.getInt(0) & FUNCTION, sender, buffer);
    }

    @Override
    public NodeControl control() {
        return control;
    }
}
