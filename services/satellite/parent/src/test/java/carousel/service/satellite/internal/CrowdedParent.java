package carousel.service.satellite.internal;

import carousel.api.cmap.Icmap;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.internal.cpg.RelayListener;
import carousel.api.quorum.QuorumState;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.FakeNode;
import carousel.itest.doubles.KeyOnlyConfiguration;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.PartialRelay;
import carousel.satellite.link.Frame;
import carousel.satellite.link.FrameCodec;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.LinkSecurity.Standing;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.config.SatelliteSettings;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A real parent whose satellites are stand-ins. It counts the operations on their sockets. */
final class CrowdedParent implements Dialler, PartialRelay, Connections.OtherServices {
    private static final int PARENT_HELLO = 1;
    private static final ByteBuf PROBE = FrameCodec.encode(UnpooledByteBufAllocator.DEFAULT, new Frame.Probe());

    final ManualLoop loop = new ManualLoop();
    final FakeIcmap icmap = new FakeIcmap();
    final Set<Integer> admitted = new TreeSet<>();

    /** The satellites' responses. The test runs each as a turn of its own. */
    final Queue<Runnable> inputs = new ArrayDeque<>();

    final Connections connections;
    boolean isReachable = true;
    Standing standing = Standing.CURRENT;
    IntPredicate isSilent = satellite -> false;
    long attempts;
    long writes;
    long closes;

    /** The lookups that wait for a name server, by satellite. */
    final Map<Integer, Runnable> lookups = new TreeMap<>();

    IntPredicate awaitsName = satellite -> false;

    private final ClusterConfiguration configuration;
    private @Nullable RelayListener listener;

    CrowdedParent(int nodeId, Cpg cpg, int satellites) {
        configuration = KeyOnlyConfiguration.of(
                Path.of("corosync.conf"),
                Map.of(
                        "satellites.crowd.nodeid", "1001",
                        "satellites.crowd.address", "10.1.0.1",
                        "satellites.crowd.count", Integer.toString(satellites)),
                List.of(new NodeConfiguration(nodeId, "parent", new TreeMap<>(), Collections.emptySortedMap())));
        FakeNode node = new FakeNode(nodeId, configuration, loop);
        connections = new Connections(node, cpg, this, this, this, SatelliteSettings.of(configuration));
    }

    /** Forwards a message from the ring to all satellites. */
    void deliver(int bytes) {
        Objects.requireNonNull(listener).delivered(List.copyOf(admitted), 1, ByteBuffer.allocate(bytes));
    }

    @Override
    public boolean isResolved(Satellite satellite, @Nullable Runnable then) {
        boolean isWaiting = awaitsName.test(satellite.nodeId());
        if (isWaiting && then != null) {
            lookups.put(satellite.nodeId(), then);
        }
        return !isWaiting;
    }

    @Override
    public void connect(SatelliteConnection connection) {
        if (awaitsName.test(connection.satellite().nodeId())) {
            throw new AssertionError("a connection attempt waits for a name server");
        }
        attempts++;
        if (isSilent.test(connection.satellite().nodeId())) {
            loop.newTimer(() -> connection.failed("connection timed out")).start(TimeUnit.SECONDS.toNanos(2));
        } else if (isReachable) {
            inputs.add(() -> new Wire(connection).open());
        } else {
            connection.failed("Network is unreachable"); // the kernel reports this immediately
        }
    }

    @Override
    public Standing standing(SatelliteConnection connection) {
        return standing;
    }

    private final class Wire extends EmbeddedChannel {
        private final SatelliteConnection connection;
        private final LinkChannel link;
        private boolean isGreeted;

        Wire(SatelliteConnection connection) {
            this.connection = connection;
            freezeTime();
            link = LinkChannel.of(this, new ChannelInboundHandlerAdapter(), 8 << 20, connection);
        }

        void open() {
            connection.opened(link);
            connection.authenticated(link);
        }

        @Override
        protected void handleOutboundMessage(Object message) {
            ByteBuf bytes = (ByteBuf) message;
            writes++;
            if (!isGreeted && bytes.getByte(Integer.BYTES) == PARENT_HELLO) {
                isGreeted = true;
                inputs.add(this::respond);
            }
            if (ByteBufUtil.equals(bytes, Integer.BYTES, PROBE, Integer.BYTES, 2)) {
                inputs.add(() -> connection.received(link, new Frame.Probe()));
            }
            bytes.release();
        }

        private void respond() {
            int id = connection.satellite().nodeId();
            connection.received(
                    link,
                    new Frame.SatelliteHello(Frame.MIN_SATELLITE_VERSION, configuration.clusterName(), id, "edge", ""));
            connection.received(link, new Frame.Ready());
        }

        @Override
        protected void doClose() throws Exception {
            super.doClose();
            closes++;
        }
    }

    @Override
    public void setListener(RelayListener newListener) {
        listener = newListener;
    }

    @Override
    public void removeListener() {
        listener = null;
    }

    @Override
    public void admit(int nodeId, List<ByteBuffer> joins) {
        admitted.add(nodeId);
    }

    @Override
    public boolean multicast(int nodeId, ByteBuffer message) {
        throw new AssertionError("these satellites send no messages");
    }

    @Override
    public void handOver(int nodeId) {
        admitted.remove(nodeId);
    }

    @Override
    public void dismiss(int nodeId, Reason reason) {
        admitted.remove(nodeId);
    }

    @Override
    public QuorumState quorum() {
        return QuorumState.UNDECIDED;
    }

    @Override
    public Icmap icmap() {
        return icmap;
    }
}
