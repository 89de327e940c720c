package carousel.cluster.internal.command;

import carousel.api.internal.ClusterAssessment;
import carousel.api.internal.ClusterStop;
import carousel.api.internal.ServiceId;
import carousel.api.internal.StopImpact;
import carousel.api.node.NodeNames;
import carousel.cluster.internal.status.StatusCommand;
import carousel.cluster.internal.store.ClusterException;
import carousel.text.Json.JsonObject;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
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
        ClusterAssessment assessment = status.assess();
        NodeNames names = assessment.report().names();
        int nodeId = line.operands().isEmpty()
                ? assessment.report().diagnosis().localNodeId()
                : MaintenanceCommand.nodeId(line.operands().get(0), names);
        StopImpact impact = assessment.impactOf(nodeId);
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
        output.accept(
                line.isJson()
                        ? json(nodeId, impact, names).with("message", message).text()
                        : message);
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
        return status.assess().impactOf(nodeId);
    }

    private static JsonObject json(int nodeId, StopImpact impact, NodeNames names) {
        List<JsonObject> moves = impact.provingMoves().entrySet().stream()
                .map(move ->
                        new JsonObject().with("singleton", move.getKey()).with("node", names.name(move.getValue())))
                .toList();
        return new JsonObject()
                .withNode("id", nodeId)
                .with("ok_to_stop", impact.isSafe())
                .with("answer", impact.answer().label())
                .with("stopped", labels(impact.stopped()))
                .with("moved", labels(impact.moved()))
                .with("proving_moves", moves);
    }

    private static List<String> labels(List<ServiceId> services) {
        return services.stream().map(ServiceId::toString).toList();
    }

    /** Fails unless every configured node is known to have stopped. */
    void stop() throws ClusterException, CommandFailure {
        ClusterAssessment before = status.assess();
        NodeNames names = before.report().names();
        ClusterStop.Result result = maintenance.stopCluster(line.has("--force"));
        Set<Integer> unknown = new TreeSet<>(names.byId().keySet());
        unknown.removeAll(result.stopped());
        unknown.removeAll(result.running());
        unknown.removeIf(before.report().diagnosis()::hasStoppedCleanly);
        StopWarnings warnings = new StopWarnings(result.kills());
        output.accept(
                line.isJson()
                        ? warnings.addTo(new JsonObject()
                                        .with("stopped", ids(result.stopped()))
                                        .with("running", ids(result.running()))
                                        .with("unreachable", ids(unknown)))
                                .text()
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
