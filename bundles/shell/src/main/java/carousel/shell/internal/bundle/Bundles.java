package carousel.shell.internal.bundle;

import carousel.replacement.BundleParts;
import carousel.replacement.BundleReplacer;
import carousel.shell.internal.command.Services;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;

/** Finds the bundles that the arguments of a command name. */
public record Bundles(BundleContext context) {
    /** The bundle that runs the components of all others. */
    static final String SCR = "org.apache.felix.scr";

    private static final int MAX_SUGGESTIONS = 5;

    private record Summary(long id, String name, String version, String state, int startLevel, String location) {}

    List<Bundle> all() {
        return List.of(context.getBundles());
    }

    /** Finds a bundle by its id, its symbolic name, or NAME/VERSION. A name alone selects the highest version. */
    public Optional<Bundle> find(String argument) {
        if (argument.matches("[0-9]{1,18}")) {
            return Optional.ofNullable(context.getBundle(Long.parseLong(argument)));
        }
        return all().stream()
                .filter(bundle -> !BundleReplacer.isCopy(bundle))
                .filter(bundle -> argument.equals(bundle.getSymbolicName())
                        || argument.equals(bundle.getSymbolicName() + "/" + bundle.getVersion()))
                .max(Comparator.comparing(Bundle::getVersion));
    }

    Bundle require(String argument) throws CommandFailure {
        return find(argument).orElseThrow(() -> {
            List<String> similar =
                    containing(argument).stream().map(Bundles::name).toList();
            String advice = similar.isEmpty() || similar.size() > MAX_SUGGESTIONS
                    ? "Run \"bundle:list\" for the names and ids."
                    : "Did you mean " + String.join(" or ", similar) + "?";
            return new CommandFailure("There is no bundle \"" + Printable.of(argument) + "\". " + advice);
        });
    }

    /** Returns the named bundles, or all if none is named. Fails before a command has changed any of them. */
    List<Bundle> select(List<String> arguments) throws CommandFailure {
        List<Bundle> selected = new ArrayList<>();
        for (String argument : arguments) {
            selected.add(require(argument));
        }
        return arguments.isEmpty() ? all() : selected;
    }

    /** Returns the bundles whose symbolic name or title contains a text, in any case. */
    List<Bundle> containing(String text) {
        return all().stream()
                .filter(bundle -> (name(bundle) + "\n"
                                + Objects.toString(bundle.getHeaders().get(Constants.BUNDLE_NAME), ""))
                        .toLowerCase(Locale.ROOT)
                        .contains(text.toLowerCase(Locale.ROOT)))
                .toList();
    }

    BundleReplacer replacer() {
        return new BundleReplacer(context);
    }

    /** Returns the state of a bundle's components and services. After an interrupt, it omits the services. */
    BundleParts parts(Bundle bundle) {
        try {
            return replacer().parts(bundle);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return replacer().components(bundle);
        }
    }

    /** Returns what a bundle lacks to resolve, or what its components and services wait for. Empty if nothing. */
    public String needs(Bundle bundle) {
        return bundle.getState() == Bundle.INSTALLED
                ? String.join(" ", new BundleDiagnosis(this, Services.of(context)).missingRequirements(bundle))
                : Printable.of(parts(bundle).needs());
    }

    FrameworkWiring wiring() {
        return context.getBundle(0).adapt(FrameworkWiring.class);
    }

    FrameworkStartLevel levels() {
        return context.getBundle(0).adapt(FrameworkStartLevel.class);
    }

    static String name(Bundle bundle) {
        return Printable.of(Objects.requireNonNullElse(bundle.getSymbolicName(), bundle.getLocation()));
    }

    static int level(Bundle bundle) {
        return bundle.adapt(BundleStartLevel.class).getStartLevel();
    }

    static boolean isFragment(Bundle bundle) {
        return bundle.getHeaders().get(Constants.FRAGMENT_HOST) != null;
    }

    static String state(Bundle bundle) {
        return switch (bundle.getState()) {
            case Bundle.INSTALLED -> "Installed";
            case Bundle.RESOLVED -> "Resolved";
            case Bundle.STARTING -> "Starting";
            case Bundle.ACTIVE -> "Active";
            case Bundle.STOPPING -> "Stopping";
            default -> "Uninstalled";
        };
    }

    static String title(Bundle bundle) {
        return name(bundle) + " " + bundle.getVersion() + " (" + bundle.getBundleId() + ")";
    }

    private static Summary summary(Bundle bundle) {
        return new Summary(
                bundle.getBundleId(),
                name(bundle),
                bundle.getVersion().toString(),
                state(bundle).toLowerCase(Locale.ROOT),
                level(bundle),
                bundle.getLocation());
    }

    static String json(List<Bundle> bundles) {
        return Json.text(
                Map.of("bundles", bundles.stream().map(Bundles::summary).toList()));
    }

    /** Formats the bundles with one more member each. */
    static String json(List<Bundle> bundles, String member, Function<Bundle, Object> value) {
        return Json.text(Map.of(
                "bundles",
                bundles.stream()
                        .map(bundle -> Json.merge(summary(bundle), Map.of(member, value.apply(bundle))))
                        .toList()));
    }
}
