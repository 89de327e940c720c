package carousel.service.cmap.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkStatus;
import carousel.api.node.NodeStatus;
import carousel.api.service.NodeStatistics;
import carousel.api.service.SchedulingMiss;
import carousel.api.service.ServiceTraffic;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.itest.doubles.FakeNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node with counters. */
final class MeasuredNode extends FakeNode implements NodeStatistics {
    final TreeMap<Integer, String> services = new TreeMap<>(Map.of(0, "cmap", 3, "quorum", 9, "maglev"));
    final List<LinkStatus> links = new ArrayList<>();
    final List<SchedulingMiss> misses = new ArrayList<>();
    final Map<RingCounter, Long> ring = new EnumMap<>(RingCounter.class);
    KnetStatistics knet = KnetStatistics.NONE;

    /** Hears of each change of a key. */
    Consumer<ReloadPlan> changes = change -> {};

    MeasuredNode(int id, ClusterConfiguration configuration) {
        super(id, configuration);
    }

    @Override
    public Path stateDirectory() {
        return Path.of("state");
    }

    @Override
    public NodeStatus status() {
        return new NodeStatus(
                "test",
                id,
                "node" + id,
                new TreeMap<>(),
                new RingStatus(RingState.OPERATIONAL, RingId.NONE, List.of(), 0, 0, 0, 0, 0, 0, 0),
                true,
                services,
                links,
                knet,
                1446,
                "none",
                "none");
    }

    /** As the engine: whoever is interested hears of it before the caller. */
    @Override
    public CompletableFuture<ReloadPlan> change(String key, @Nullable CmapValue value) {
        log.add("change " + key + " " + value);
        ConfigurationException refused = reloadFailure;
        if (refused != null) {
            return CompletableFuture.failedFuture(refused);
        }
        ReloadPlan change = new ReloadPlan(
                configuration(),
                configuration(),
                new TreeMap<>(Map.of(key, new ReloadPlan.KeyChange(null, value))),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                new TreeSet<>());
        changes.accept(change);
        return CompletableFuture.completedFuture(change);
    }

    @Override
    public NodeStatistics statistics() {
        return this;
    }

    @Override
    public Map<RingCounter, Long> ring() {
        return ring;
    }

    @Override
    public void clearRing() {
        log.add("clear ring");
    }

    @Override
    public void clearLinks() {
        log.add("clear links");
    }

    @Override
    public List<ServiceTraffic> traffic(int serviceId) {
        return serviceId == 0 ? List.of(new ServiceTraffic(2, 3)) : List.of();
    }

    @Override
    public List<SchedulingMiss> misses() {
        return misses;
    }

    @Override
    public void clearMisses() {
        log.add("clear misses");
    }
}
