package carousel.cluster.internal.command;

import carousel.api.diagnosis.Problem;
import carousel.api.internal.ApplicationStops;
import carousel.text.Json.JsonObject;
import java.util.List;

/** The kills that a command has caused, and the stops whose outcome it does not know. */
record StopWarnings(List<Problem> problems) {
    List<String> lines() {
        return problems.stream().map(ApplicationStops.Watch::warning).toList();
    }

    /** Returns the text followed by a line for each warning. */
    String appendTo(String text) {
        return problems.isEmpty() ? text : text + "\n" + String.join("\n", lines());
    }

    JsonObject addTo(JsonObject json) {
        return json.with("warnings", problems.stream().map(StopWarnings::json).toList());
    }

    private static JsonObject json(Problem problem) {
        return new JsonObject()
                .with("kind", problem.kind())
                .with("subject", problem.subject())
                .with(
                        "nodes",
                        problem.nodeIds().stream().map(Integer::toUnsignedLong).toList())
                .with("message", problem.message())
                .with("advice", problem.advice());
    }
}
