package carousel.itest.simulator;

import carousel.api.cpg.Cpg;
import carousel.api.service.ClusterService;
import carousel.api.service.NodeControl;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.simulator.check.NodeLog;
import carousel.itest.simulator.check.Stream;
import carousel.service.cpg.internal.AssembledCpg;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the real cpg service for the supervisor of one incarnation of a node, and passes it the events of the ring. */
final class SingletonGroup implements HostedServices, ServiceContext {
    private final SimulatedNode node;
    private final SimulatedLoop loop;
    private final NodeLog log;
    private final SimulatedSingletons singletons;
    private final AssembledCpg cpg = new AssembledCpg(Runnable::run);
    private final ClusterService service = cpg.service();

    /** The effects that each member applies when it delivers this node's next message. */
    private final List<Consumer<SingletonGroup>> unsent = new ArrayList<>();

    /** The effects that each member applies when it delivers this node's next synchronisation message. */
    private final List<Consumer<SingletonGroup>> unsentLists = new ArrayList<>();

    /** Null on a witness. */
    private @Nullable SimulatedSupervisor supervisor;

    private boolean isSynchronised;
    private boolean isProcessing;

    SingletonGroup(SimulatedNode node, SimulatedLoop loop, NodeLog log, SimulatedSingletons singletons) {
        this.node = node;
        this.loop = loop;
        this.log = log;
        this.singletons = singletons;
        service.attach(this);
    }

    Cpg cpg() {
        return cpg;
    }

    void host(SimulatedSupervisor next) {
        supervisor = next;
    }

    // ---- the ring

    @Override
    public void ringFormed(List<Integer> transitional, List<Integer> members, RingId ring) {
        isSynchronised = false;
        service.syncInit(transitional, members, ring);
    }

    @Override
    public void sent(Stream stream, int number) {
        if (stream == Stream.SYNCHRONISATION) {
            isProcessing = true;
            if (!service.syncProcess()) {
                throw new IllegalStateException("cpg waits, although none of its messages was rejected");
            }
            isProcessing = false;
        }
        List<Consumer<SingletonGroup>> effects = stream == Stream.SYNCHRONISATION ? unsentLists : unsent;
        if (!effects.isEmpty()) {
            singletons.effects.put(new CarrierMessage(stream, log.node, log.incarnation, number), List.copyOf(effects));
            effects.clear();
        }
    }

    @Override
    public void delivered(Stream stream, int sender, int incarnation, int number) {
        singletons
                .effects
                .getOrDefault(new CarrierMessage(stream, sender, incarnation, number), List.of())
                .forEach(effect -> effect.accept(this));
    }

    @Override
    public void activate() {
        service.syncActivate();
    }

    @Override
    public void synchronised() {
        isSynchronised = true;
        service.synchronised();
        if (supervisor != null) {
            supervisor.ringSynchronised();
        }
    }

    @Override
    public void leaseChanged(Lease lease) {
        if (supervisor != null) {
            supervisor.leaseChanged(lease);
        }
    }

    @Override
    public void ended() {
        singletons.ended(node.id());
    }

    // ---- for the cpg service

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
        return isSynchronised;
    }

    @Override
    public boolean multicast(ByteBuffer header, ByteBuffer payload) {
        if (!isSynchronised && !isProcessing) {
            return false;
        }
        ByteBuffer message = ByteBuffer.allocate(header.remaining() + payload.remaining())
                .put(header.duplicate())
                .put(payload.duplicate())
                .flip();
        if (!isProcessing && unsent.isEmpty()) {
            loop.execute(this::sendCarrier);
        }
        (isProcessing ? unsentLists : unsent).add(member -> member.deliver(node.id(), message));
        return true;
    }

    private void sendCarrier() {
        if (!unsent.isEmpty()) { // otherwise an earlier message has already carried the effects
            node.send(SimulatedNode.MIN_MESSAGE_BYTES);
        }
    }

    private void deliver(int sender, ByteBuffer message) {
        ByteBuffer view = message.asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN);
        service.deliver(RequestHeader.function(RequestHeader.id(view)), sender, view);
    }

    @Override
    public NodeControl control() {
        throw new UnsupportedOperationException("cpg does not control the node");
    }
}
