package carousel.config.internal;

import carousel.api.cmap.Icmap;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.node.Node;
import carousel.api.process.ThreadPools;
import carousel.config.internal.check.SatelliteFile;
import carousel.config.internal.host.LocalHostSystem;
import carousel.config.internal.reload.FileDifferences;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Reports a corosync.conf that is meant for a satellite, or that the next start would read differently from what runs.
 * It reads the file on request. A query stays pending while the disk hangs, so that the status reports the missing
 * result instead of an old one.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = ServiceReport.Source.class,
        property = "carousel.problems=file",
        immediate = true)
public final class FileProblems implements ServiceReport.Source {
    private final Node node;
    private final boolean isEmbedded;
    private final boolean isRingMember;
    private final CompletableFuture<ClusterConfiguration> started;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable Icmap map;

    /** The latest comparison. No other begins while it waits for the disk. Guarded by this. */
    private CompletableFuture<List<Problem>> comparison = CompletableFuture.completedFuture(List.of());

    /** @param launcher null in an embedded node, whose file is generated */
    @Activate
    public FileProblems(
            BundleContext framework,
            @Reference Node node,
            @Reference(target = "(carousel.replaced=true)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    Supplier<?> launcher) {
        isEmbedded = launcher == null;
        isRingMember = CorosyncConfigurationReader.isRingMember(framework);
        this.node = node;
        started = node.configuration();
    }

    @Override
    public synchronized CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        if (comparison.isDone() && !isEmbedded) {
            comparison = started.thenCombineAsync(node.configuration(), this::compare, ThreadPools.shared());
        }
        return comparison.thenApply(ServiceReport::of);
    }

    private List<Problem> compare(ClusterConfiguration first, ClusterConfiguration running) {
        List<Problem> problems = new ArrayList<>();
        try {
            problems.addAll(FileDifferences.of(
                    first.keys(), running, FileParser.keysOf(running.file(), new LocalHostSystem())));
        } catch (ConfigurationException e) {
            // The message of the parser can quote a secret.
            problems.add(new Problem(
                    Severity.WARNING,
                    "file_not_loaded",
                    "",
                    "corosync.conf is unreadable or has an error, so the next start will fail.",
                    "Run \"carousel check\" there."));
        }
        if (isRingMember) {
            SatelliteFile.problemOfRingMember(running.keys()).ifPresent(problems::add);
        }
        Icmap keys = map;
        if (keys != null && keys.get("runtime.config.cluster_managed") != null) {
            // A managed node reports an edit of its file itself, with another remedy.
            problems.removeIf(problem -> problem.kind().equals("file_not_loaded"));
        }
        return List.copyOf(problems);
    }
}
