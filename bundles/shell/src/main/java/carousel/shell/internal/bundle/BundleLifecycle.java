package carousel.shell.internal.bundle;

import carousel.api.process.DaemonThreads;
import carousel.replacement.BundleJar;
import carousel.replacement.BundleReplacer;
import carousel.replacement.prediction.StopImpact;
import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.FailureMessages;
import carousel.shell.internal.command.Invocation;
import carousel.shell.internal.command.Services;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands that change bundles. They replace those of Felix, which print a failure and then report success. */
public record BundleLifecycle(Bundles bundles, Services services) {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private static final String START = """
            Starts bundles.

            Usage:
              bundle:start [OPTIONS] BUNDLE...

            BUNDLE is a symbolic name, NAME/VERSION or an id. A URL is installed first.

            Options:
              -t, --transient  Do not change the bundle's autostart setting.
              -p, --policy     Use the bundle's activation policy, which may be lazy.

            Examples:
              bundle:start carousel.ipc""";

    private static final String STOP = """
            Stops bundles.

            Usage:
              bundle:stop [OPTIONS] BUNDLE...

            BUNDLE is a symbolic name, NAME/VERSION or an id.
            The command first names the C clients and links that the node loses, and the interactive shell asks.

            Options:
              -t, --transient  Do not change the bundle's autostart setting.

            Examples:
              bundle:stop carousel.metrics""";

    private static final String RESTART = """
            Stops bundles and starts them again.

            Usage:
              bundle:restart BUNDLE...

            BUNDLE is a symbolic name, NAME/VERSION or an id.

            Examples:
              bundle:restart carousel.metrics""";

    private static final String INSTALL = """
            Installs bundles from files or URLs.

            Usage:
              bundle:install [OPTIONS] FILE...

            To keep a bundle across restarts of the node, copy it to the deploy directory instead.

            Options:
              -s, --start  Also start the bundles.

            Examples:
              bundle:install -s orders-1.2.0.jar""";

    private static final String UPDATE = """
            Replaces a bundle from a file or URL, or reloads it.

            Usage:
              bundle:update BUNDLE [FILE]

            BUNDLE is a symbolic name, NAME/VERSION or an id.
            A bundle that "deploy" has installed on all nodes can be updated only with "deploy".

            Examples:
              bundle:update com.example.orders orders-1.3.0.jar""";

    private static final String UNINSTALL = """
            Stops and removes bundles.

            Usage:
              bundle:uninstall BUNDLE...

            BUNDLE is a symbolic name, NAME/VERSION or an id.

            Examples:
              bundle:uninstall com.example.orders""";

    private static final String RESOLVE = """
            Resolves bundles without starting them.

            Usage:
              bundle:resolve [BUNDLE...]

            Without BUNDLE, it resolves all bundles.

            Examples:
              bundle:resolve com.example.orders""";

    private static final String REFRESH = """
            Rewires and restarts bundles, and all bundles that use their packages.

            Usage:
              bundle:refresh [BUNDLE...]

            Without BUNDLE, it refreshes those that were updated or uninstalled and are still in use.

            Examples:
              bundle:refresh com.example.orders""";

    private static final String GOGO = "org.apache.felix.gogo.runtime";

    /** The shell does not work between an update of these bundles and their refresh, so a user cannot request it. */
    private static final Set<String> SHELL_RUNTIMES = Set.of(GOGO, Bundles.SCR);

    private interface Change {
        void apply(BundleReplacer replacer, Bundle bundle) throws BundleException, IOException, InterruptedException;
    }

    public List<Builtin> builtins() {
        return List.of(
                new Builtin("bundle:start start felix:start", START, this::start),
                new Builtin("bundle:stop stop felix:stop", STOP, this::stop),
                new Builtin(
                        "bundle:restart restart",
                        RESTART,
                        call -> change("restart", announcedRestart(call, named(call)), BundleLifecycle::restart)),
                new Builtin("bundle:install install felix:install", INSTALL, this::install),
                new Builtin("bundle:update update felix:update", UPDATE, this::update),
                new Builtin(
                        "bundle:uninstall uninstall felix:uninstall",
                        UNINSTALL,
                        call -> change("uninstall", announcedRemoval(call, named(call)), BundleReplacer::uninstall)),
                new Builtin(
                        "bundle:resolve resolve felix:resolve",
                        RESOLVE,
                        call -> change("resolve", named(call), (replacer, bundle) -> resolve(bundle))),
                new Builtin("bundle:refresh refresh felix:refresh", REFRESH, this::refresh));
    }

    private List<Bundle> named(Invocation call) throws CommandFailure {
        return bundles.select(call.operands());
    }

    /** Returns the bundles that are about to restart, after warning of the clients that this disconnects. */
    private List<Bundle> announcedRestart(Invocation call, List<Bundle> restarted)
            throws CommandFailure, InterruptedException {
        new ClientWarning(bundles).announceRestart(call, restarted);
        return restarted;
    }

    private List<Bundle> announcedRemoval(Invocation call, List<Bundle> removed)
            throws CommandFailure, InterruptedException {
        new ClientWarning(bundles).announceStop(call, StopImpact.withSpares(bundles.context(), removed));
        return removed;
    }

    private @Nullable Object stop(Invocation call) throws Exception {
        int options = call.line().has("-t") ? Bundle.STOP_TRANSIENT : 0;
        List<Bundle> stopped = named(call);
        new ClientWarning(bundles).announceStop(call, stopped);
        return change("stop", stopped, (replacer, bundle) -> replacer.stop(bundle, options));
    }

    private @Nullable Object start(Invocation call) throws Exception {
        List<Bundle> selected = new ArrayList<>();
        for (String operand : call.operands()) {
            selected.add(
                    BundleLocations.isUrl(operand)
                            ? installFrom(BundleLocations.of(call, operand))
                            : bundles.require(operand));
        }
        int options = (call.line().has("-t") ? Bundle.START_TRANSIENT : 0)
                | (call.line().has("-p") ? Bundle.START_ACTIVATION_POLICY : 0);
        return change("start", selected, (replacer, bundle) -> startNow(replacer, bundle, options));
    }

    private static void startNow(BundleReplacer replacer, Bundle bundle, int options)
            throws BundleException, InterruptedException {
        replacer.start(bundle, options);
        if ((bundle.getState() & (Bundle.ACTIVE | Bundle.STARTING)) == 0) {
            throw new BundleException(
                    "It is not running. Run \"bundle:diag " + Bundles.name(bundle) + "\" for the reason.");
        }
    }

    private static void restart(BundleReplacer replacer, Bundle bundle) throws BundleException, InterruptedException {
        if (bundle.getBundleId() == 0) {
            throw new BundleException("It is the framework. Restart the node instead.");
        }
        replacer.stop(bundle, Bundle.STOP_TRANSIENT);
        startNow(replacer, bundle, 0);
    }

    private String install(Invocation call) throws Exception {
        List<String> locations = new ArrayList<>();
        for (String operand : call.operands()) {
            locations.add(BundleLocations.of(call, operand));
        }
        List<Bundle> installed = new ArrayList<>();
        for (String location : locations) {
            installed.add(installFrom(location));
        }
        if (call.line().has("--start")) {
            change("start the installed bundle", installed, (replacer, bundle) -> startNow(replacer, bundle, 0));
        }
        return installed.stream()
                .map(bundle -> Long.toString(bundle.getBundleId()))
                .collect(Collectors.joining(", ", installed.size() == 1 ? "Bundle ID: " : "Bundle IDs: ", ""));
    }

    private Bundle installFrom(String location) throws CommandFailure {
        BundleReplacer replacer = bundles.replacer();
        try (BundleJar jar = replacer.read(location)) {
            Bundle present = bundles.context().getBundle(location);
            if (present == null) {
                replacer.requireNoDuplicate(jar);
            } else if (!replacer.hasContent(present, jar)) {
                // The framework would return the installed bundle without reading the file.
                throw new BundleException("The bundle " + Bundles.name(present)
                        + " was installed from there, and has other content. Use \"bundle:update\".");
            }
            return bundles.context().installBundle(location);
        } catch (BundleException | IOException e) {
            throw new CommandFailure("Cannot install " + Printable.of(location) + ": " + reason(e));
        }
    }

    private @Nullable Object update(Invocation call) throws Exception {
        Bundle target = bundles.require(call.operand(0));
        if (target.getLocation().startsWith(BundleReplacer.CLUSTER_SCHEME)) {
            throw new CommandFailure("Cannot update " + Bundles.name(target)
                    + " on one node, because it is deployed on all nodes. Use \"deploy\".");
        }
        String location = call.operands().size() == 1 ? "" : BundleLocations.of(call, call.operand(1));
        return change("update", announcedRestart(call, List.of(target)), (replacer, bundle) -> {
            if (bundle.getBundleId() == 0) {
                throw new BundleException("It is the framework. Restart the node instead.");
            }
            String own = Objects.requireNonNullElse(
                    bundle.getHeaders().get(Constants.BUNDLE_UPDATELOCATION), bundle.getLocation());
            try (BundleJar jar = replacer.read(location.isEmpty() ? own : location)) {
                replacer.update(Map.of(bundle, jar), false);
            }
            if (SHELL_RUNTIMES.contains(String.valueOf(bundle.getSymbolicName()))) {
                bundles.wiring().refreshBundles(withShellRuntime(List.of(bundle)));
            }
        });
    }

    /** Adds Gogo to a refresh that reaches SCR, because Gogo would keep the converter of SCR's old version forever. */
    private Collection<Bundle> withShellRuntime(Collection<Bundle> selected) {
        List<Bundle> all = new ArrayList<>(selected);
        if (bundles.wiring().getDependencyClosure(selected).stream()
                .anyMatch(bundle -> Bundles.SCR.equals(bundle.getSymbolicName()))) {
            Stream.of(bundles.context().getBundles())
                    .filter(bundle -> GOGO.equals(bundle.getSymbolicName()))
                    .forEach(all::add);
        }
        return all;
    }

    private void resolve(Bundle bundle) throws BundleException {
        if (!bundles.wiring().resolveBundles(List.of(bundle))) {
            throw new BundleException("Its requirements conflict. \"bundle:start\" prints the details.");
        }
    }

    private @Nullable Object refresh(Invocation call) throws CommandFailure, InterruptedException, ExecutionException {
        FrameworkWiring wiring = bundles.wiring();
        Collection<Bundle> selected =
                withShellRuntime(call.operands().isEmpty() ? wiring.getRemovalPendingBundles() : named(call));
        List<Bundle> active = wiring.getDependencyClosure(selected).stream()
                .filter(bundle -> bundle.getState() == Bundle.ACTIVE)
                .toList();
        new ClientWarning(bundles).announceRestart(call, active);
        // A separate thread keeps Ctrl-C from leaving the deployed bundles stopped.
        BundleReplacer replacer = bundles.replacer();
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            replacer.refreshAll(selected);
            return true;
        });
        DaemonThreads.start("carousel-shell-bundles", task);
        task.get();
        List<String> stopped = active.stream()
                // A bundle with lazy activation waits in STARTING for its next use.
                .filter(bundle -> (bundle.getState() & (Bundle.ACTIVE | Bundle.STARTING)) == 0)
                .map(Bundles::name)
                .toList();
        if (!stopped.isEmpty()) {
            throw new CommandFailure("Not running after the refresh: " + String.join(", ", stopped)
                    + ". Run \"bundle:diag\" for the reason.");
        }
        return null;
    }

    /**
     * Changes each bundle, even if an earlier one fails. It uses a separate thread, so that Ctrl-C or the stop of the
     * shell's own bundle cannot leave a bundle half restarted.
     */
    private @Nullable Object change(String verb, List<Bundle> selected, Change change)
            throws CommandFailure, InterruptedException, ExecutionException {
        BundleReplacer replacer = bundles.replacer();
        FutureTask<List<String>> task = new FutureTask<>(() -> {
            List<String> failures = new ArrayList<>();
            for (Bundle bundle : selected) {
                try {
                    change.apply(replacer, bundle);
                } catch (BundleException | IOException | IllegalStateException e) {
                    List<String> missing = new BundleDiagnosis(bundles, services).missingRequirements(bundle);
                    String failure = "Cannot " + verb + " " + Bundles.name(bundle) + ": "
                            + (missing.isEmpty() ? reason(e) : String.join(" ", missing));
                    LOG.warn("{}", failure);
                    failures.add(failure);
                }
            }
            return failures;
        });
        DaemonThreads.start("carousel-shell-bundles", task);
        if (!task.get().isEmpty()) {
            throw new CommandFailure(String.join("\n", task.get()));
        }
        return null;
    }

    private static String reason(Exception failure) {
        return FailureMessages.of(failure)
                + (failure.getCause() == null
                        ? ""
                        : " (" + Printable.of(failure.getCause().toString()) + ")");
    }
}
