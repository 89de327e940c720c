package carousel.engine.internal;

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
import carousel.api.service.PendingReload;
import carousel.api.service.ServiceContext;
import carousel.api.totem.Lease;
import carousel.api.totem.Votes;
import carousel.engine.internal.reload.ConfigurationChanges;
import carousel.engine.internal.reload.RunningConfiguration;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The interface through which cluster services send messages and control the node. */
final class EngineServiceContext implements ServiceContext, NodeControl {
    private final int nodeId;
    private final NodeEngine node;
    private final EventLoop loop;
    private final RunningConfiguration live;
    private final ConfigurationChanges changes;
    private final NodeStatistics statistics;
    private final NodeEngine.Owner owner;

    EngineServiceContext(
            NodeEngine node,
            EventLoop loop,
            RunningConfiguration live,
            ConfigurationChanges changes,
            NodeStatistics statistics,
            NodeEngine.Owner owner) {
        this.nodeId = live.get().local().nodeId();
        this.node = node;
        this.loop = loop;
        this.live = live;
        this.changes = changes;
        this.statistics = statistics;
        this.owner = owner;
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
        return node.isSynchronised();
    }

    @Override
    public boolean multicast(ByteBuffer header, ByteBuffer payload) {
        return node.multicast(header, payload);
    }

    @Override
    public boolean multicastAs(int senderNodeId, ByteBuffer header, ByteBuffer payload) {
        return node.multicastAs(senderNodeId, header, payload);
    }

    @Override
    public void retainForeignSenders(Set<Integer> nodeIds) {
        node.retainForeignSenders(nodeIds);
    }

    @Override
    public Set<Integer> servicesOf(int nodeId) {
        return node.servicesOf(nodeId);
    }

    @Override
    public long toleratedPauseMillis() {
        return live.toleratedPauseMillis();
    }

    @Override
    public boolean hasSatellites() {
        return !live.get().keys().subMap("satellites.", "satellites/").isEmpty();
    }

    @Override
    public boolean isGroupLimited(String group) {
        return live.isGroupLimited(group);
    }

    @Override
    public String clusterName() {
        return live.get().clusterName();
    }

    @Override
    public NodeControl control() {
        return this;
    }

    @Override
    public ClusterConfiguration configuration() {
        return live.get();
    }

    @Override
    public Path stateDirectory() {
        return owner.stateDirectory();
    }

    @Override
    public NodeStatus status() {
        return node.status();
    }

    @Override
    public ReloadPlan reload() throws ConfigurationException {
        return changes.reload();
    }

    @Override
    public PendingReload readAgain() throws ConfigurationException {
        return changes.readAgain();
    }

    @Override
    public CompletableFuture<ReloadPlan> change(String key, @Nullable CmapValue value) {
        return changes.change(key, value);
    }

    @Override
    public Channel openChannel(int number, ChannelListener listener) {
        return node.openChannel(number, listener);
    }

    @Override
    public NodeStatistics statistics() {
        return statistics;
    }

    @Override
    public void gather() {
        node.gather();
    }

    @Override
    public boolean isCryptoChanging() {
        return live.isCryptoChanging();
    }

    @Override
    public void activateCrypto() {
        live.activateCrypto();
    }

    @Override
    public void cleanUpCrypto() {
        live.cleanUpCrypto();
    }

    @Override
    public void shutDown() {
        owner.shutDown();
    }

    @Override
    public void exit(int status) {
        try {
            node.abandon();
        } finally {
            owner.exit(status);
        }
    }

    @Override
    public void reportQuorum(boolean quorate) {
        node.ring().totem().setQuorate(quorate);
    }

    @Override
    public void reportVotes(Votes votes) {
        node.ring().totem().setVotes(votes);
    }

    @Override
    public Lease lease() {
        return node.ring().totem().lease();
    }
}
