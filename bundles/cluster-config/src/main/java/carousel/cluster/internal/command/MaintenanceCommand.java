package carousel.cluster.internal.command;

import carousel.api.CorosyncException;
import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.ApplicationStops;
import carousel.api.internal.ClusterStop;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.StopImpact;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maintenance.Maintenance;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.maintenance.MaintenanceRequest.Action;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.node.Node;
import carousel.api.sam.SingletonStatus;
import carousel.cluster.internal.store.Backup;
import carousel.common.log.Futures;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The subcommands of {@code carousel cluster} that change maintenance modes. They also work on an unmanaged node. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = MaintenanceCommand.class)
public final class MaintenanceCommand {
    private static final Logger LOG = LoggerFactory.getLogger("CFG");

    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(90);

    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(10);

    /** Longer than any timeout of the service, which depends on the singleton's settings and has a better message. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofDays(30);

    /** The change has waited for the stops, but a node can answer with problems that it collected just before. */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(5);

    /** The actions that stop a singleton. Unfreezing one applies its changed settings. */
    private static final Set<Action> STOPPING_ACTIONS =
            Set.of(Action.STANDBY, Action.MOVE, Action.DISABLE, Action.UNFREEZE);

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    volatile @Nullable Node node;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    volatile @Nullable Maintenance maintenance;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    volatile NodeSnapshot.@Nullable Source health;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    volatile @Nullable ApplicationStops stops;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    volatile @Nullable ClusterStop clusterStop;

    /** Runs a subcommand that is named after an {@link Action}, and returns its output. */
    String run(CommandLine line) throws CommandFailure {
        Node running = node;
        if (running == null) {
            throw new CommandFailure("The node is starting or stopping. Try again.");
        }
        ClusterConfiguration configuration = await(running.configuration(), NODE_TIMEOUT);
        return run(line, configuration.totem().nodeId(), NodeNames.of(configuration));
    }

    String run(CommandLine line, int localId, NodeNames names) throws CommandFailure {
        MaintenanceRequest request = parse(line, localId, names);
        Maintenance service = maintenance;
        if (service == null) {
            throw new CommandFailure("Maintenance modes are not available. Start the bundle carousel.service.sam.");
        }
        if (request.action() == Action.STANDBY && !request.isForced()) {
            StopImpact impact = impactOfStandby(request.nodeId());
            if (!impact.isSafe()) {
                throw new CommandFailure(Printable.of(impact.message()) + " Nothing was changed. Use --force to put "
                        + names.name(request.nodeId()) + " in standby anyway.");
            }
        }
        LOG.info(
                "Running \"cluster {}\"",
                Printable.of((line.subcommand() + " " + String.join(" ", line.operands())).strip()));
        ApplicationStops.Watch kills = STOPPING_ACTIONS.contains(request.action())
                ? watch(ApplicationStops::watchCluster)
                : ApplicationStops.Watch.NONE;
        Map<String, SingletonStatus> singletons;
        try {
            singletons = await(service.change(request), CHANGE_TIMEOUT);
        } catch (CommandFailure e) {
            // The stop may have succeeded only by a kill, before the start has failed.
            throw new CommandFailure(new StopWarnings(kills.await(Duration.ZERO)).appendTo(e.message()));
        }
        List<Problem> killed = kills.await(REPORT_TIMEOUT);
        return line.isJson()
                ? Json.text(Json.merge(json(request, singletons, names), new StopWarnings(killed).json()))
                : new StopWarnings(killed).appendTo(text(request, singletons, names));
    }

    ClusterStop.Result stopCluster(boolean isForced) throws CommandFailure {
        ClusterStop service = clusterStop;
        if (service == null) {
            throw new CommandFailure("This node cannot stop the cluster. Start the bundle carousel.service.sam.");
        }
        LOG.info("Running \"cluster stop\"");
        try {
            return service.stop(isForced);
        } catch (CorosyncException e) {
            throw new CommandFailure(Printable.of(String.valueOf(e.getMessage())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("The command was interrupted. The nodes may still stop.");
        }
    }

    /** Prints what the applications are waiting for, until the result is closed. */
    ApplicationStops.Progress showProgress(Consumer<String> lines) {
        ApplicationStops service = stops;
        return service == null ? ApplicationStops.Progress.NONE : service.showProgress(lines);
    }

    /** Opens a watch for the kills that a command causes. */
    ApplicationStops.Watch watch(Function<ApplicationStops, ApplicationStops.Watch> open) {
        ApplicationStops service = stops;
        return service == null ? ApplicationStops.Watch.NONE : open.apply(service);
    }

    private StopImpact impactOfStandby(int nodeId) throws CommandFailure {
        NodeSnapshot.Source source = health;
        Optional<NodeSnapshot> snapshot;
        try {
            snapshot = source == null ? Optional.empty() : Futures.tryAwait(source.take(), HEALTH_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("The command was interrupted. Nothing was changed.");
        }
        return snapshot.map(known -> known.impactOf(NodeSnapshot.Operation.STANDBY, Set.of(nodeId)))
                .orElse(StopImpact.unknown("The impact cannot be predicted. The services have not reported."));
    }

    private static MaintenanceRequest parse(CommandLine line, int localId, NodeNames names) throws CommandFailure {
        Action action = Action.valueOf(line.subcommand().toUpperCase(Locale.ROOT));
        List<String> operands = line.operands();
        boolean isForced = line.has("--force");
        if (action == Action.STANDBY || action == Action.UNSTANDBY) {
            return new MaintenanceRequest(
                    action, "", operands.isEmpty() ? localId : nodeId(operands.get(0), names), isForced);
        }
        if (action == Action.MOVE && line.has("--clear") == (operands.size() == 2)) {
            throw line.usageError("move needs either NODE or --clear");
        }
        return new MaintenanceRequest(
                action, operands.get(0), operands.size() == 2 ? nodeId(operands.get(1), names) : 0, isForced);
    }

    /** Resolves a node's name or id. The service checks an id, because that of a removed node may still be in use. */
    static int nodeId(String operand, NodeNames names) throws CommandFailure {
        for (Map.Entry<Integer, String> named : names.byId().entrySet()) {
            if (named.getValue().equals(operand)) {
                return named.getKey();
            }
        }
        if (operand.matches("[1-9][0-9]{0,9}") && Long.parseLong(operand) < 1L << Integer.SIZE) {
            return Integer.parseUnsignedInt(operand);
        }
        throw new CommandFailure(Printable.of("There is no node \"" + operand + "\". The nodes are "
                + names.list(names.byId().keySet()) + "."));
    }

    private static String text(MaintenanceRequest request, Map<String, SingletonStatus> singletons, NodeNames names) {
        String nodeName = names.describe(request.nodeId());
        String singleton = "Singleton " + request.singleton();
        StringBuilder text = new StringBuilder(
                switch (request.action()) {
                    case STANDBY -> nodeName + " is in standby.";
                    case UNSTANDBY -> nodeName + " is back in service.";
                    case MOVE ->
                        singleton + (request.nodeId() == 0 ? " prefers no node." : " prefers " + nodeName + ".");
                    case DISABLE -> singleton + " is disabled.";
                    case ENABLE -> singleton + " is enabled.";
                    case FREEZE -> singleton + " is frozen. It is neither restarted nor moved.";
                    case UNFREEZE -> singleton + " is no longer frozen.";
                });
        singletons.forEach((name, status) -> {
            text.append("\nSingleton " + name + " " + status.describe(names.describe(status.ownerNodeId())) + ".");
            if (status.ownerNodeId() == 0 && request.action() != Action.DISABLE) {
                text.append(' ').append(status.waitReason());
            }
        });
        return text.toString();
    }

    private static Object json(MaintenanceRequest request, Map<String, SingletonStatus> singletons, NodeNames names) {
        record Singleton(String name, long owner, String ownerName, String waitReason, SingletonStatus.Phase phase) {}
        record Outcome(Action action, String singleton, long node, String nodeName, List<Singleton> singletons) {}
        List<Singleton> affected = new ArrayList<>();
        singletons.forEach((name, status) -> affected.add(new Singleton(
                name,
                Integer.toUnsignedLong(status.ownerNodeId()),
                names.byId().getOrDefault(status.ownerNodeId(), ""),
                status.waitReason(),
                status.phase())));
        return new Outcome(
                request.action(),
                request.singleton(),
                Integer.toUnsignedLong(request.nodeId()),
                names.byId().getOrDefault(request.nodeId(), ""),
                affected);
    }

    private static <T> T await(CompletableFuture<T> result, Duration timeout) throws CommandFailure {
        return Futures.await(
                result,
                timeout,
                cause -> new CommandFailure(Printable.of(String.valueOf(cause.getMessage()))),
                () -> new CommandFailure("The node did not respond within " + timeout.toSeconds()
                        + " s. The change may still take effect. Check \"carousel cluster status\"."),
                interrupt -> new CommandFailure("The command was interrupted. The change may still take effect."));
    }

    /** Returns how the present modes alter the effects that the preview of a configuration change lists. */
    List<String> previewNotes() {
        Maintenance service = maintenance;
        MaintenanceState state = service == null ? MaintenanceState.NONE : service.state();
        List<String> notes = new ArrayList<>();
        state.frozen()
                .forEach(name -> notes.add(
                        "Note: singleton " + name + " is frozen, so it starts or restarts only after \"unfreeze\"."));
        state.disabled()
                .forEach(name -> notes.add("Note: singleton " + name
                        + " is disabled, so it starts only after \"enable\", or if it loses \"singleton: yes\"."));
        return notes;
    }

    /** Returns the singletons that must not start, or null if this node may have missed a change. */
    Backup.@Nullable Modes modesForBackup() {
        return Optional.ofNullable(maintenance)
                .flatMap(Maintenance::confirmedState)
                .map(state -> new Backup.Modes(List.copyOf(state.disabled()), List.copyOf(state.frozen())))
                .orElse(null);
    }
}
