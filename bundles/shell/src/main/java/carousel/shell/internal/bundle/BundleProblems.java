package carousel.shell.internal.bundle;

import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.replacement.BundlePart;
import carousel.replacement.BundleParts;
import carousel.shell.internal.command.Services;
import carousel.text.Printable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Reports the deployed bundles that have failed to start, are stopped, or wait for something. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = ServiceReport.Source.class, immediate = true)
public final class BundleProblems implements ServiceReport.Source {
    /** An update stops the bundle and those that use it for a moment. */
    private static final long UPDATE_MILLIS = 3000;

    private record Revision(long bundleId, long modifiedMillis) {}

    private final Bundles bundles;
    private final BundleDiagnosis diagnosis;

    /** The errors with which bundles have failed, because the log keeps them only for a while. Guarded by this. */
    private Map<Revision, String> errors = Map.of();

    @Activate
    public BundleProblems(BundleContext context) {
        bundles = new Bundles(context);
        diagnosis = new BundleDiagnosis(bundles, Services.of(context));
    }

    @Override
    public synchronized CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        List<Bundle> deployed = bundles.all().stream()
                .filter(bundle -> bundle.getLocation().matches("(file|cluster):.*"))
                .filter(bundle -> !bundles.replacer().isChanging(bundle))
                .toList();
        long nowMillis = System.currentTimeMillis();
        List<Problem> problems = new ArrayList<>();
        if (deployed.stream().noneMatch(bundle -> Math.abs(nowMillis - bundle.getLastModified()) < UPDATE_MILLIS)) {
            Map<Revision, String> current = new HashMap<>();
            for (Bundle bundle : deployed) {
                List<String> reasons = diagnosis.failures(bundle, () -> error(bundle, current));
                if (!reasons.isEmpty()) {
                    problems.add(new Problem(
                            Problem.Severity.WARNING,
                            "bundle_failed",
                            Bundles.name(bundle),
                            "The deployed bundle " + Bundles.name(bundle) + " has failed to start. " + reasons.get(0),
                            "\"carousel bundle:diag " + Bundles.name(bundle) + "\" there shows the details. Fix the"
                                    + " cause and deploy the bundle again, or remove it."));
                } else if (isStopped(bundle)) {
                    problems.add(new Problem(
                            Problem.Severity.WARNING,
                            "bundle_down",
                            Bundles.name(bundle),
                            "The deployed bundle " + Bundles.name(bundle) + " is not running.",
                            "Run \"carousel bundle:start " + Bundles.name(bundle) + "\" there, or remove it."));
                } else {
                    waiting(bundle).ifPresent(problems::add);
                }
            }
            errors = current;
        }
        return CompletableFuture.completedFuture(ServiceReport.of(problems));
    }

    /** An administrator may leave a bundle without settings on some nodes, so that alone is only a note. */
    private Optional<Problem> waiting(Bundle bundle) {
        BundleParts parts = bundles.replacer().components(bundle);
        if (parts.needs().isEmpty()) {
            return Optional.empty();
        }
        boolean isFault = parts.isWaiting() && !parts.has(BundlePart.State.NEEDS_CONFIGURATION);
        return Optional.of(new Problem(
                isFault ? Problem.Severity.WARNING : Problem.Severity.NOTE,
                "bundle_waiting",
                Bundles.name(bundle),
                "The deployed bundle " + Bundles.name(bundle) + " " + Printable.of(parts.summary()) + ".",
                "Provide what it needs, or remove it."));
    }

    /** A library works without being started. */
    private static boolean isStopped(Bundle bundle) {
        return (bundle.getState() & (Bundle.INSTALLED | Bundle.RESOLVED | Bundle.STOPPING)) != 0
                && !Bundles.isFragment(bundle)
                && (bundle.getHeaders().get(Constants.BUNDLE_ACTIVATOR) != null
                        || bundle.getHeaders().get("Service-Component") != null);
    }

    private String error(Bundle bundle, Map<Revision, String> current) {
        Revision revision = new Revision(bundle.getBundleId(), bundle.getLastModified());
        String error = diagnosis
                .lastError(bundle)
                .map(line -> "Last error in the log: " + line)
                .orElse(errors.getOrDefault(revision, "Its start failed, or it was stopped transiently."));
        current.put(revision, error);
        return error;
    }
}
