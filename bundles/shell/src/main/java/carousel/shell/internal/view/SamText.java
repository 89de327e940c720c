package carousel.shell.internal.view;

import carousel.api.sam.ApplicationStatus;
import carousel.text.Json.JsonObject;
import carousel.text.TextTable;
import java.util.List;
import java.util.Locale;

/** Formats the supervised applications as a table or as JSON. */
final class SamText {
    private SamText() {}

    static String of(List<ApplicationStatus> applications) {
        if (applications.isEmpty()) {
            return "There are no applications.";
        }
        TextTable table = new TextTable("APPLICATION", "STATE", "INSTANCE", "PROCESS", "RESTARTS", "LAST FAILURE");
        applications.forEach(application -> table.row(
                application.name(),
                state(application).replace('_', ' '),
                application.instance(),
                application.processId() == 0 ? "-" : application.processId(),
                application.restarts(),
                application.lastFailure()));
        return table.toString();
    }

    static JsonObject json(List<ApplicationStatus> applications) {
        return new JsonObject()
                .with(
                        "applications",
                        applications.stream()
                                .map(application -> new JsonObject()
                                        .with("name", application.name())
                                        .with("state", state(application))
                                        .with("instance", application.instance())
                                        .with("process_id", application.processId())
                                        .with("supervisor_id", application.supervisorId())
                                        .with("restarts", application.restarts())
                                        .with("last_failure", application.lastFailure()))
                                .toList());
    }

    private static String state(ApplicationStatus application) {
        return application.state().name().toLowerCase(Locale.ROOT);
    }
}
