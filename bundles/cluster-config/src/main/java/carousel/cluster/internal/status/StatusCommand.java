package carousel.cluster.internal.status;

import carousel.api.internal.NodeSnapshot;
import carousel.cluster.internal.ClusterComponent;
import carousel.cluster.internal.ClusterStatus;
import carousel.cluster.internal.store.ClusterException;
import carousel.common.log.Futures;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.osgi.framework.BundleContext;

/** Collects and prints the status of the cluster, whether or not {@code carousel cluster} manages it. */
public final class StatusCommand {
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

    private final BundleContext context;
    private final ClusterComponent component;

    public StatusCommand(BundleContext context, ClusterComponent component) {
        this.context = context;
        this.component = component;
    }

    /** Runs the command with the options {@code --wait}, {@code --check} and {@code --json}. */
    public void run(CommandLine line, Consumer<String> output) throws ClusterException, CommandFailure {
        if (line.has("--check")) {
            check(line.has("--wait"), line.isJson(), output);
        } else {
            show(line.has("--wait"), line.isJson(), output);
        }
    }

    /** Returns the node's snapshot, with the impact of each member's stop. */
    public NodeSnapshot snapshot() throws ClusterException {
        return query(NodeSnapshot.Source::take)
                .orElseThrow(() -> new ClusterException(NodeSnapshot.Services.UNRESPONSIVE.message()));
    }

    /** Prints the status. Problems do not make it fail, but the timeout of {@code waits} does. */
    public void show(boolean waits, boolean isJson, Consumer<String> output) throws ClusterException {
        Overview overview = collect(waits);
        output.accept(isJson ? Json.text(StatusJson.of(overview)) : StatusText.of(overview));
        if (waits && overview.managed() != null && !overview.managed().isSettled()) {
            throw new ClusterException("Not all running nodes were current and in the ring within "
                    + WAIT_TIMEOUT.toSeconds() + " s. They keep trying.");
        }
    }

    /** Prints the result of a monitoring check, and fails with its exit status unless it is OK. */
    private void check(boolean waits, boolean isJson, Consumer<String> output) throws CommandFailure {
        CheckResult result;
        try {
            result = CheckResult.of(collect(waits));
        } catch (ClusterException e) {
            result = CheckResult.unknown(e.reason());
        }
        output.accept(isJson ? result.json() : result.text());
        if (result.level() != CheckResult.Level.OK) {
            throw new CommandFailure(result.level().exitStatus(), "");
        }
    }

    private Overview collect(boolean waits) throws ClusterException {
        ClusterStatus managed = null;
        if (waits || component.isManaged()) {
            managed = waits
                    ? component.node().awaitSettled(WAIT_TIMEOUT)
                    : component.node().status();
        }
        // The ring is shown even if the services cannot be queried.
        Optional<NodeSnapshot> snapshot = query(NodeSnapshot.Source::takeWithoutServices)
                .map(ring -> query(NodeSnapshot.Source::take).orElse(ring));
        return new Overview(snapshot.orElse(null), managed);
    }

    /** Returns nothing if the engine is absent, fails or does not respond. */
    private Optional<NodeSnapshot> query(Function<NodeSnapshot.Source, CompletableFuture<NodeSnapshot>> call) {
        Optional<NodeSnapshot.Source> source = Optional.ofNullable(
                        context.getServiceReference(NodeSnapshot.Source.class))
                .map(context::getService);
        try {
            return source.isEmpty() ? Optional.empty() : Futures.tryAwait(call.apply(source.get()), QUERY_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
