package carousel.metrics.internal;

import carousel.api.cmap.Cmap;
import carousel.api.internal.NodeSnapshot;
import carousel.api.node.Node;
import carousel.api.process.ThreadPools;
import carousel.api.quorum.Quorum;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the exporters with the settings in {@code etc/carousel.metrics.cfg}, and restarts them when it changes. */
@Component(
        service = {},
        immediate = true,
        configurationPid = MetricsSettings.PID)
public final class MetricsComponent {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Quorum quorum;

    @Reference(service = Supplier.class, target = "(carousel.certificates=*)", policy = ReferencePolicy.DYNAMIC)
    volatile List<Supplier<CompletionStage<Map<String, Map.Entry<Instant, Instant>>>>> certificates = List.of();

    private final Optional<HttpExporter> exporter;
    private final @Nullable StatisticsBeans beans;

    /** Starts the exporters. The component is active only while a node is running. */
    @Activate
    public MetricsComponent(
            BundleContext bundle,
            Map<String, Object> properties,
            @Reference Cmap cmap,
            @Reference Node node,
            @Reference NodeSnapshot.Source snapshots) {
        MetricsSettings settings =
                MetricsSettings.of(properties, problem -> LOG.error("etc/carousel.metrics.cfg: {}.", problem));
        Supplier<List<MultiCollector>> collectors = () -> collectors(snapshots, cmap, () -> certificates);
        String name = bundle.getProperty("carousel.node");
        beans = settings.isJmxEnabled()
                ? new StatisticsBeans(
                        cmap,
                        ManagementFactory.getPlatformMBeanServer(),
                        name == null ? "" : name,
                        MetricsComponent::schedule)
                : null;
        // This comes last, because a failed activation would leave the port open.
        exporter = HttpExporter.start(collectors, new ReadinessCheck(node, () -> quorum), settings);
    }

    private static void schedule(Runnable task, long delayMillis) {
        CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, ThreadPools.shared())
                .execute(task);
    }

    static List<MultiCollector> collectors(
            NodeSnapshot.Source snapshots,
            Cmap cmap,
            Supplier<List<Supplier<CompletionStage<Map<String, Map.Entry<Instant, Instant>>>>>> certificates) {
        return List.of(
                new MapCollector(cmap),
                new SnapshotCollector(snapshots, cmap),
                new CertificateCollector(certificates),
                new ProcessCollector());
    }

    @Deactivate
    void deactivate() {
        exporter.ifPresent(HttpExporter::close);
        if (beans != null) {
            beans.close();
        }
    }
}
