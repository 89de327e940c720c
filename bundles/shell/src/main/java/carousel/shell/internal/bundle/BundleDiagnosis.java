package carousel.shell.internal.bundle;

import carousel.api.internal.log.RecentLog;
import carousel.shell.internal.command.Services;
import carousel.text.Printable;
import carousel.text.value.Booleans;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/** Explains why a bundle or one of its components is not running. It changes nothing in the framework. */
record BundleDiagnosis(Bundles bundles, Services services) {
    static final String ON_DEMAND =
            "It starts on demand and has not been needed, or it was stopped. \"bundle:start\" starts it now.";

    /** Returns one message per problem, or nothing if the bundle and all its components are in order. */
    List<String> problems(Bundle bundle) {
        return switch (bundle.getState()) {
            case Bundle.INSTALLED, Bundle.RESOLVED -> whyInactive(bundle);
            case Bundle.ACTIVE -> new ComponentDiagnosis(bundles.parts(bundle)).problems();
            case Bundle.STARTING -> List.of("Its activator has not returned yet, or it waits for lazy activation.");
            default -> List.of("It is stopping, and its activator or a component has not returned yet.");
        };
    }

    /**
     * Returns why a bundle that should be running has failed, or nothing. Unlike {@link #problems}, it accepts a
     * component that waits for something.
     *
     * @param startError describes the failure of the bundle's activator
     */
    List<String> failures(Bundle bundle, Supplier<String> startError) {
        if (bundle.getState() == Bundle.ACTIVE) {
            return new ComponentDiagnosis(bundles.replacer().components(bundle)).failures();
        }
        boolean isWanted = (bundle.getState() == Bundle.INSTALLED || bundle.getState() == Bundle.RESOLVED)
                && !Bundles.isFragment(bundle)
                && bundle.adapt(BundleStartLevel.class).isPersistentlyStarted()
                && Bundles.level(bundle) <= bundles.levels().getStartLevel();
        if (!isWanted) {
            return List.of();
        }
        List<String> missing = missingRequirements(bundle);
        return missing.isEmpty() ? List.of(startError.get()) : missing;
    }

    private List<String> whyInactive(Bundle bundle) {
        List<String> missing = missingRequirements(bundle);
        if (!missing.isEmpty()) {
            return List.copyOf(missing);
        }
        if (Bundles.isFragment(bundle)) {
            return bundle.getState() == Bundle.RESOLVED
                    ? List.of()
                    : List.of("The fragment is not attached. Run \"bundle:refresh\" on its host.");
        }
        int frameworkLevel = bundles.levels().getStartLevel();
        if (Bundles.level(bundle) > frameworkLevel) {
            return List.of("Its start level " + Bundles.level(bundle) + " is above the framework's level "
                    + frameworkLevel + ".");
        }
        List<String> problems = new ArrayList<>(List.of(whyStopped(bundle)));
        lastError(bundle).ifPresent(error -> problems.add("Last error in the log: " + error));
        return List.copyOf(problems);
    }

    private String whyStopped(Bundle bundle) {
        String start = "\"bundle:start " + Bundles.name(bundle) + "\"";
        if (bundle.adapt(BundleStartLevel.class).isPersistentlyStarted()) {
            return "Its start failed, or it was stopped transiently. Run " + start + " to try again.";
        }
        String words = bundles.context().getProperty("carousel.on-demand." + bundle.getSymbolicName());
        if (words == null || words.isBlank() || Booleans.isOff(bundles.context().getProperty("carousel.on-demand"))) {
            return "It was stopped or never started. Run " + start + ".";
        }
        return ON_DEMAND;
    }

    Optional<String> lastError(Bundle bundle) {
        Pattern name = Pattern.compile("(?<![\\w.])" + Pattern.quote(Bundles.name(bundle)) + "(?!\\.?\\w)");
        return services.find(RecentLog.class).stream()
                .flatMap(log -> log.lines(0, Integer.MAX_VALUE).stream())
                .filter(line ->
                        line.priority().equals("error") || line.priority().equals("warning"))
                .filter(line -> name.matcher(line.text()).find())
                .reduce((earlier, later) -> later)
                .map(line -> withoutFrames(line.text()));
    }

    /** Reduces a stack trace to its messages. */
    private static String withoutFrames(String stackTrace) {
        return Printable.of(
                stackTrace.lines().filter(line -> !line.startsWith("\t")).collect(Collectors.joining("; ")));
    }

    /** Describes the requirements that keep a bundle from resolving. */
    List<String> missingRequirements(Bundle bundle) {
        return missingRequirements(bundle, new HashMap<>());
    }

    private List<String> missingRequirements(Bundle bundle, Map<Bundle, List<String>> known) {
        // A bundle that is still being checked counts as resolvable, because bundles may require each other.
        List<String> earlier = known.putIfAbsent(bundle, List.of());
        if (earlier != null || bundle.getState() != Bundle.INSTALLED) {
            return earlier == null ? List.of() : earlier;
        }
        List<String> missing = new ArrayList<>();
        for (BundleRequirement requirement : bundle.adapt(BundleRevision.class).getDeclaredRequirements(null)) {
            Map<String, String> directives = requirement.getDirectives();
            if (!directives.getOrDefault("resolution", "mandatory").equals("mandatory")
                    || !directives.getOrDefault("effective", "resolve").equals("resolve")) {
                continue;
            }
            List<Bundle> providers = bundles.wiring().findProviders(requirement).stream()
                    .map(capability -> capability.getRevision().getBundle())
                    .toList();
            if (providers.isEmpty()) {
                missing.add("It needs " + describe(requirement) + ", which no bundle provides.");
            } else if (providers.stream()
                    .noneMatch(provider -> missingRequirements(provider, known).isEmpty())) {
                missing.add("It needs " + describe(requirement) + " from " + Bundles.name(providers.get(0))
                        + ", which cannot be resolved either.");
            }
        }
        known.put(bundle, missing);
        return missing;
    }

    /** Rewrites the usual filters, such as {@code (&(osgi.wiring.package=a.b)(version>=1.0.0))}, as words. */
    private static String describe(BundleRequirement requirement) {
        String filter = Printable.of(requirement.getDirectives().getOrDefault("filter", ""));
        Matcher parts = Pattern.compile("(?:\\(&)?\\(osgi\\.wiring\\.(\\w+)=([^)]+)\\)"
                        + "(?:\\([\\w-]*version>=([^)]+)\\))?(?:\\(!\\([\\w-]*version>=([^)]+)\\)\\))?\\)?")
                .matcher(filter);
        if (!parts.matches()) {
            return "the capability " + requirement.getNamespace() + " " + filter;
        }
        return "the " + parts.group(1) + " " + parts.group(2)
                + (parts.group(3) == null ? "" : " from version " + parts.group(3))
                + (parts.group(4) == null ? "" : " to below " + parts.group(4));
    }
}
