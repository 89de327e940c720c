package carousel.itest.doubles;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.loop.EventLoop;
import carousel.api.node.NodeStatus;
import carousel.api.service.NodeControl;
import carousel.api.service.NodeStatistics;
import carousel.api.service.ServiceContext;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A node as its services see it: keeps what they send, and writes down what it is told. What no test expects to be asked throws. */
public class FakeNode implements ServiceContext, PartialControl {
    /** What the node was told. */
    public final List<String> log = new ArrayList<>();

    /** Headers of the messages that the ring has taken. */
    public final Queue<ByteBuffer> sent = new ArrayDeque<>();

    public final int id;
    public final ManualLoop loop;
    public boolean synchronised = true;
    public boolean full;
    public boolean cryptoChanging;

    /** What the next reload does. */
    @Nullable
    public ReloadPlan plan;

    /** Why the next reload is refused. */
    @Nullable
    public ConfigurationException reloadFailure;

    private final @Nullable ClusterConfiguration configuration;

    /** A node with a loop of its own. */
    public FakeNode(int id, @Nullable ClusterConfiguration configuration) {
        this(id, configuration, new DirectLoop());
    }

    /** A node on a loop that it may share with others. */
    public FakeNode(int id, @Nullable ClusterConfiguration configuration, ManualLoop loop) {
        this.id = id;
        this.configuration = configuration;
        this.loop = loop;
    }

    private static AssertionError unexpectedCall() {
        return new AssertionError("not asked for");
    }

    @Override
    public int nodeId() {
        return id;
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
        if (full) {
            return false;
        }
        sent.add(copy(header));
        return true;
    }

    /** A message as the ring keeps it. */
    protected static ByteBuffer copy(ByteBuffer message) {
        ByteBuffer copy = ByteBuffer.allocate(message.remaining()).order(ByteOrder.LITTLE_ENDIAN);
        return copy.put(message.duplicate()).flip();
    }

    @Override
    public NodeControl control() {
        return this;
    }

    @Override
    public ClusterConfiguration configuration() {
        if (configuration == null) {
            throw unexpectedCall();
        }
        return configuration;
    }

    @Override
    public Path stateDirectory() {
        throw unexpectedCall();
    }

    @Override
    public NodeStatus status() {
        throw unexpectedCall();
    }

    @Override
    public ReloadPlan reload() throws ConfigurationException {
        log.add("reload");
        ConfigurationException refused = reloadFailure;
        if (refused != null) {
            throw refused;
        }
        ReloadPlan change = plan;
        if (change == null) {
            throw new AssertionError("no reload was expected");
        }
        return change;
    }

    @Override
    public CompletableFuture<ReloadPlan> change(String key, @Nullable CmapValue value) {
        throw unexpectedCall();
    }

    @Override
    public Channel openChannel(int number, ChannelListener listener) {
        throw unexpectedCall();
    }

    @Override
    public NodeStatistics statistics() {
        throw unexpectedCall();
    }

    @Override
    public void gather() {
        log.add("gather");
    }

    @Override
    public boolean isCryptoChanging() {
        return cryptoChanging;
    }

    @Override
    public void activateCrypto() {
        log.add("activate");
    }

    @Override
    public void cleanUpCrypto() {
        log.add("clean up");
    }

    @Override
    public void shutDown() {
        log.add("shut down");
    }

    @Override
    public void exit(int status) {
        log.add("exit " + status);
    }
}
