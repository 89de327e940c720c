package carousel.cluster.internal.status;

import carousel.api.config.AddressText;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.internal.ClusterAssessment;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import carousel.api.satellite.Satellites;
import carousel.cluster.internal.ClusterComponent;
import carousel.cluster.internal.ClusterStatus;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.common.log.Futures;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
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

    /** Returns the cluster's health, with the impact of each member's stop. */
    public ClusterAssessment assess() throws ClusterException {
        return query(ClusterAssessment.Source.class, ClusterAssessment.Source::assess)
                .orElseThrow(() -> new ClusterException(Overview.UNKNOWN.message()));
    }

    /** Prints the status. Problems do not make it fail, but the timeout of {@code waits} does. */
    public void show(boolean waits, boolean isJson, Consumer<String> output) throws ClusterException {
        Overview overview = collect(waits);
        output.accept(isJson ? StatusJson.of(overview).text() : StatusText.of(overview));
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
        output.accept(isJson ? result.json().text() : result.text());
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
        Optional<NodeStatus> status = query(Node.class, Node::status);
        ClusterAssessment health = status.isEmpty()
                ? null
                : query(ClusterAssessment.Source.class, ClusterAssessment.Source::assess)
                        .orElse(null);
        Overview.Votes votes = status.isEmpty() ? null : votes();
        List<SatelliteStatus> satellites = status.flatMap(_ -> query(Satellites.class, Satellites::overview))
                .map(SatelliteOverview::satellites)
                .orElse(List.of());
        if (managed != null) {
            return new Overview(
                    managed.replies().revision().text().clusterName(),
                    managed.localId(),
                    rows(managed),
                    votes,
                    status.map(NodeStatus::links).orElse(List.of()),
                    health,
                    managed,
                    satellites);
        }
        Optional<ClusterConfiguration> configuration =
                status.flatMap(running -> query(Node.class, Node::configuration));
        if (configuration.isEmpty()) {
            return new Overview("", 0, List.of(), votes, List.of(), null, null, List.of());
        }
        NodeStatus running = status.orElseThrow();
        return new Overview(
                running.clusterName(),
                running.nodeId(),
                rows(configuration.get(), running.ring().members()),
                votes,
                running.links(),
                health,
                null,
                satellites);
    }

    static List<Overview.NodeRow> rows(ClusterStatus managed) {
        return ListedNode.all(managed.replies().revision().text()).stream()
                .map(node -> new Overview.NodeRow(
                        node.id(),
                        node.name(),
                        List.copyOf(node.addresses().values()),
                        node.votes(),
                        managed.ring().members().contains(node.id()),
                        node.isWitness()))
                .toList();
    }

    private static List<Overview.NodeRow> rows(ClusterConfiguration configuration, List<Integer> members) {
        List<Overview.NodeRow> rows = new ArrayList<>();
        for (NodeConfiguration node : configuration.nodes()) {
            String votes = configuration.keys().get("nodelist.node." + rows.size() + ".quorum_votes");
            rows.add(new Overview.NodeRow(
                    node.nodeId(),
                    node.name(),
                    node.addresses().values().stream().map(AddressText::of).toList(),
                    ConfigText.number(Optional.ofNullable(votes), 1),
                    members.contains(node.nodeId()),
                    configuration.witnessIds().contains(node.nodeId())));
        }
        return rows;
    }

    private Overview.@Nullable Votes votes() {
        Optional<Quorum> quorum = find(Quorum.class);
        if (quorum.isEmpty()) {
            return null;
        }
        Optional<VotequorumInfo> votes = query(Votequorum.class, service -> service.info(0));
        return new Overview.Votes(
                quorum.get().state().quorate(),
                votes.map(VotequorumInfo::totalVotes).orElse(0L),
                votes.map(info -> info.node().expectedVotes()).orElse(0L),
                votes.map(VotequorumInfo::quorum).orElse(0L));
    }

    private <S> Optional<S> find(Class<S> type) {
        return Optional.ofNullable(context.getServiceReference(type)).map(context::getService);
    }

    /** Returns nothing if the service is absent, fails or does not respond. */
    private <S, T> Optional<T> query(Class<S> type, Function<S, CompletableFuture<T>> call) {
        Optional<S> service = find(type);
        try {
            return service.isEmpty() ? Optional.empty() : Futures.tryAwait(call.apply(service.get()), QUERY_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
