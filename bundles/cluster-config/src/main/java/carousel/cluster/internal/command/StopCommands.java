package carousel.cluster.internal.command;

import carousel.api.internal.ClusterStop;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.ServiceId;
import carousel.api.internal.StopImpact;
import carousel.cluster.internal.status.StatusCommand;
import carousel.cluster.internal.store.ClusterException;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One run of {@code cluster ok-to-stop} or {@code cluster stop}.
 *
 * @param errors receives the lines for standard error
 */
record StopCommands(
        CommandLine line,
        StatusCommand status,
        MaintenanceCommand maintenance,
        Consumer<String> output,
        Consumer<String> errors) {
    private static final int NOT_OK_TO_STOP = 2;

    void okToStop() throws ClusterException, CommandFailure {
        NodeSnapshot snapshot = status.snapshot();
        NodeNames names = snapshot.names();
        int nodeId = line.operands().isEmpty()
                ? snapshot.diagnosis().localNodeId()
                : MaintenanceCommand.nodeId(line.operands().get(0), names);
        StopImpact impact = snapshot.impactOf(nodeId);
        if (line.has("--prove") && !impact.provingMoves().isEmpty()) {
            impact = prove(impact.provingMoves(), nodeId, names);
        }
        String name = names.name(nodeId);
        String verdict = switch (impact.answer()) {
            case YES -> name + " may stop. ";
            case NO -> name + " must not stop. ";
            case UNKNOWN -> name + " must not stop yet, because the result is unknown. ";
        };
        String message = verdict + impact.message();
        output.accept(line.isJson() ? json(nodeId, impact, names, message) : message);
        if (!impact.isSafe()) {
            throw new CommandFailure(NOT_OK_TO_STOP, "");
        }
    }

    /** Makes the moves, and returns the new impact. A failed move has returned its singleton, and shows in the impact. */
    private StopImpact prove(Map<String, Integer> moves, int nodeId, NodeNames names)
            throws ClusterException, CommandFailure {
        for (Map.Entry<String, Integer> move : moves.entrySet()) {
            CommandLine command = ClusterSyntax.parse("move", move.getKey(), Integer.toUnsignedString(move.getValue()));
            errors.accept("Moving singleton " + move.getKey() + " to " + names.name(move.getValue()) + ".");
            try {
                errors.accept(maintenance.run(command));
            } catch (CommandFailure e) {
                errors.accept(e.message());
            }
        }
        return status.snapshot().impactOf(nodeId);
    }

    private static String json(int nodeId, StopImpact impact, NodeNames names, String message) {
        record Move(String singleton, String node) {}
        record Verdict(
                long id,
                boolean okToStop,
                StopImpact.Answer answer,
                List<String> stopped,
                List<String> moved,
                List<Move> provingMoves,
                String message) {}
        List<Move> moves = impact.provingMoves().entrySet().stream()
                .map(move -> new Move(move.getKey(), names.name(move.getValue())))
                .toList();
        return Json.text(new Verdict(
                Integer.toUnsignedLong(nodeId),
                impact.isSafe(),
                impact.answer(),
                labels(impact.stopped()),
                labels(impact.moved()),
                moves,
                message));
    }

    private static List<String> labels(List<ServiceId> services) {
        return services.stream().map(ServiceId::toString).toList();
    }

    /** Fails unless every configured node is known to have stopped. */
    void stop() throws ClusterException, CommandFailure {
        NodeSnapshot before = status.snapshot();
        NodeNames names = before.names();
        ClusterStop.Result result = maintenance.stopCluster(line.has("--force"));
        Set<Integer> unknown = new TreeSet<>(names.byId().keySet());
        unknown.removeAll(result.stopped());
        unknown.removeAll(result.running());
        unknown.removeIf(before.diagnosis()::hasStoppedCleanly);
        record Nodes(List<Long> stopped, List<Long> running, List<Long> unreachable) {}
        StopWarnings warnings = new StopWarnings(result.kills());
        output.accept(
                line.isJson()
                        ? Json.text(Json.merge(
                                new Nodes(ids(result.stopped()), ids(result.running()), ids(unknown)), warnings.json()))
                        : warnings.appendTo("Stopped " + names.list(result.stopped()) + "."));
        if (!result.running().isEmpty()) {
            throw new CommandFailure(
                    "These nodes are still running: " + names.list(result.running()) + ". Stop them yourself.");
        }
        if (!unknown.isEmpty()) {
            throw new CommandFailure("These nodes were not in the ring, and may still be running: "
                    + names.list(unknown) + ". Check them yourself.");
        }
    }

    private static List<Long> ids(Set<Integer> nodeIds) {
        return nodeIds.stream().map(Integer::toUnsignedLong).toList();
    }
}
