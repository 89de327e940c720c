package carousel.itest.simulator;

import carousel.api.config.AccessRules;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.LoggingConfiguration;
import carousel.api.config.SystemConfiguration;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.JoinRequest;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.knet.KnetSettings;
import carousel.api.quorum.QuorumState;
import carousel.api.service.ClusterService;
import carousel.api.service.NodeControl;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.FakeNode;
import carousel.itest.simulator.check.NodeLog;
import carousel.itest.simulator.check.Stream;
import carousel.service.cpg.internal.AssembledCpg;
import carousel.service.satellite.internal.AssembledParent;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs the real cpg and satellite services for one incarnation of a node. */
final class ParentMember implements HostedServices, ServiceContext {
    private final SimulatedNode node;
    private final NodeLog log;
    private final SimulatedSatellites satellites;
    private final AssembledCpg cpg = new AssembledCpg(Runnable::run);
    private final List<ClusterService> services;
    private final NodeControl control;
    private RingId ring = RingId.NONE;
    private List<Integer> members = List.of();
    private boolean synchronised;
    private boolean processing;
    private int processedServices;
    /** The effects that each member applies when it delivers this node's next message. */
    private List<Consumer<ParentMember>> unsent = new ArrayList<>();
    /** The effects that each member applies when it delivers this node's next synchronisation message. */
    private List<Consumer<ParentMember>> unsentLists = new ArrayList<>();

    final SimulatedLoop loop;
    final AssembledParent parent;
    final ParentView view = new ParentView();
    final CpgSession session;

    ParentMember(
            SimulatedNode node,
            SimulatedLoop loop,
            NodeLog log,
            SimulatedSatellites satellites,
            NavigableMap<String, String> configuration) {
        this.node = node;
        this.loop = loop;
        this.log = log;
        this.satellites = satellites;
        control = new FakeNode(node.id(), configuration(node.id(), configuration)) {
            @Override
            public Channel openChannel(int number, ChannelListener listener) {
                return new UnsupportedChannel();
            }
        };
        parent = new AssembledParent(
                cpg, cpg.relay(), this::quorum, (satellite, answer) -> satellites.connect(this, satellite, answer));
        services = List.of(cpg.service(), parent.service());
        session = cpg.join(JoinRequest.of(SimulatedSatellites.GROUP).onLoop(loop), view);
        services.forEach(service -> service.attach(this));
    }

    /** The channel of a transport that carries no datagrams, which the simulated satellites do not send. */
    private static final class UnsupportedChannel implements Channel {
        @Override
        public boolean isSupported() {
            return false;
        }

        @Override
        public void broadcast(ByteBuffer message) {
            throw new AssertionError("the channel is not supported");
        }

        @Override
        public void unicast(int hostId, ByteBuffer message) {
            broadcast(message);
        }

        @Override
        public void close() {
            // it has no resources
        }
    }

    private static ClusterConfiguration configuration(int nodeId, NavigableMap<String, String> keys) {
        return new ClusterConfiguration(
                Path.of("corosync.conf"),
                keys,
                new TreeMap<>(),
                SimulatedSatellites.CLUSTER,
                TotemSettings.defaults(nodeId, 1000),
                KnetSettings.defaults(nodeId),
                new TreeMap<>(),
                List.of(),
                0,
                Path.of("state"),
                SystemConfiguration.defaults(),
                LoggingConfiguration.defaults(),
                VoteFile.votes(new TreeMap<>(Map.of(nodeId, 1L)), null, false, false),
                AccessRules.rootOnly(),
                List.of());
    }

    private QuorumState quorum() {
        return new QuorumState(true, node.isQuorate(), ring, members);
    }

    // ---- the ring

    @Override
    public void ringEnding() {
        synchronised = false;
    }

    @Override
    public void ringFormed(List<Integer> transitional, List<Integer> newMembers, RingId newRing) {
        synchronised = false;
        members = newMembers;
        ring = newRing;
        processedServices = 0;
        unsentLists.clear();
        services.forEach(service -> service.syncInit(transitional, newMembers, newRing));
    }

    @Override
    public void sent(Stream stream, int number) {
        List<Consumer<ParentMember>> effects;
        if (stream == Stream.SYNCHRONISATION) {
            effects = unsentLists;
            unsentLists = new ArrayList<>();
        } else {
            effects = unsent;
            unsent = new ArrayList<>();
        }
        if (!effects.isEmpty()) {
            satellites.effects.put(new CarrierMessage(stream, log.node, log.incarnation, number), effects);
        }
    }

    @Override
    public boolean process() {
        processing = true;
        while (processedServices < services.size()
                && services.get(processedServices).syncProcess()) {
            processedServices++;
        }
        processing = false;
        return processedServices == services.size();
    }

    @Override
    public void delivered(Stream stream, int sender, int incarnation, int number) {
        satellites
                .effects
                .getOrDefault(new CarrierMessage(stream, sender, incarnation, number), List.of())
                .forEach(effect -> effect.accept(this));
    }

    @Override
    public void activate() {
        services.forEach(ClusterService::syncActivate);
    }

    @Override
    public void synchronised() {
        synchronised = true;
        services.forEach(ClusterService::synchronised);
        loop.execute(() -> parent.quorumChanged(quorum()));
    }

    @Override
    public void ended() {
        satellites.ended(this);
    }

    // ---- for the services

    @Override
    public int nodeId() {
        return node.id();
    }

    @Override
    public SimulatedLoop loop() {
        return loop;
    }

    @Override
    public boolean isSynchronised() {
        return synchronised;
    }

    @Override
    public boolean multicast(ByteBuffer header, ByteBuffer payload) {
        return multicastAs(nodeId(), header, payload);
    }

    @Override
    public boolean multicastAs(int sender, ByteBuffer header, ByteBuffer payload) {
        if (!synchronised && !processing) {
            return false;
        }
        ByteBuffer message = ByteBuffer.allocate(header.remaining() + payload.remaining())
                .put(header.duplicate())
                .put(payload.duplicate())
                .flip();
        if (!processing && unsent.isEmpty()) {
            loop.execute(this::sendCarrier);
        }
        (processing ? unsentLists : unsent).add(member -> member.deliver(sender, message));
        return true;
    }

    private void sendCarrier() {
        if (!unsent.isEmpty()) { // otherwise an earlier message has already carried the effects
            node.send(SimulatedNode.MIN_MESSAGE_BYTES);
        }
    }

    private void deliver(int sender, ByteBuffer message) {
        ByteBuffer view = message.asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN);
        int id = RequestHeader.id(view);
        services.stream()
                .filter(service -> service.id() == RequestHeader.service(id))
                .forEach(service -> service.deliver(RequestHeader.function(id), sender, view));
    }

    @Override
    public NodeControl control() {
        return control;
    }
}
