package carousel.satellite.internal;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.TotemListener;
import carousel.api.knet.ChannelListener;
import carousel.api.loop.EventLoop;
import carousel.api.service.ClusterService;
import carousel.api.service.NodeControl;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.loop.NettyEventLoop;
import carousel.satellite.link.LinkSecurity;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;

/** A satellite without OSGi or an engine: its ring, its acceptor, and one service. */
public final class AssembledSatellite implements TotemListener, ServiceContext {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** The synchronisation barrier, whose delivery shows that the ring change is complete. */
    private static final ByteBuffer BARRIER = RequestHeader.message(0, 0, 32);

    private final String cluster;
    private final int nodeId;
    private final EventLoop loop;
    private final ClusterService service;
    private final ParentLink parent = new ParentLink();
    private final SatelliteRing ring;
    private final ParentAcceptor acceptor;
    private List<Integer> transitional = List.of();
    private boolean processing;
    private boolean synchronised;

    /** Creates a satellite that is not running yet. */
    public AssembledSatellite(String cluster, int nodeId, EventLoop loop, ClusterService service) {
        this.cluster = cluster;
        this.nodeId = nodeId;
        this.loop = loop;
        this.service = service;
        ring = new SatelliteRing(nodeId, loop, this, parent);
        acceptor = new ParentAcceptor(loop, parent, new ParentAcceptor.Identity(cluster, nodeId, "s" + nodeId));
    }

    /** Starts the satellite. Call on the loop. */
    public void start() {
        service.attach(this);
        ring.start();
    }

    /** Lets parents connect. The listening channel passes each new connection through {@code onAccept}. */
    public void listen(
            NettyEventLoop netty, InetSocketAddress address, LinkSecurity security, ChannelHandler onAccept) {
        acceptor.open(new ServerBootstrap().handler(onAccept), netty, address, security);
    }

    /** Accepts an in-memory connection. Call on the loop. */
    public void accept(Channel channel, ChannelHandler security) {
        acceptor.accept(channel, () -> security);
    }

    /** Stops the satellite cleanly. Call on the loop. */
    public void stop() {
        service.detach();
        kill();
    }

    /** Stops the satellite as if it had crashed. Call on the loop. */
    public void kill() {
        acceptor.close();
        ring.close();
    }

    /** Returns whether the satellite has no parent, or has not received its ring yet. Call on the loop. */
    public boolean isAlone() {
        return ring.members().equals(List.of(nodeId));
    }

    /** Returns the parent's id, or 0 without a parent. Thread-safe. */
    public int parentId() {
        return parent.parentId();
    }

    @Override
    public void delivered(MessageGroup group, int senderNodeId, ByteBuffer message) {
        if (group == MessageGroup.EXECUTIVE) {
            service.deliver(RequestHeader.function(RequestHeader.id(message)), senderNodeId, message);
        } else if (!synchronised) {
            service.syncActivate();
            synchronised = true;
            ring.synchronised();
            service.synchronised();
        }
    }

    @Override
    public void configurationChanged(ConfigurationChange change) {
        if (change.kind() == ConfigurationChange.Kind.TRANSITIONAL) {
            transitional = change.members();
            return;
        }
        synchronised = false;
        service.syncInit(
                transitional.stream().filter(change.members()::contains).toList(), change.members(), change.ring());
        processing = true;
        service.syncProcess();
        processing = false;
        ring.multicast(MessageGroup.SYNC, BARRIER, EMPTY);
    }

    @Override
    public void tokenSent() {}

    @Override
    public void sendQueueAvailable() {
        service.sendQueueAvailable();
    }

    @Override
    public void failed(Throwable cause) {
        throw new IllegalStateException(cause);
    }

    @Override
    public int nodeId() {
        return nodeId;
    }

    @Override
    public String clusterName() {
        return cluster;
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
        return (synchronised || processing) && ring.multicast(MessageGroup.EXECUTIVE, header, payload);
    }

    /** Returns a control that only opens the channel for the datagrams of process groups. */
    @Override
    public NodeControl control() {
        return (NodeControl) Proxy.newProxyInstance(
                NodeControl.class.getClassLoader(), new Class<?>[] {NodeControl.class}, (self, method, arguments) -> {
                    if (!method.getName().equals("openChannel")) {
                        throw new UnsupportedOperationException("There is no node.");
                    }
                    return ParentChannel.open(parent, (ChannelListener) arguments[1]);
                });
    }
}
