package carousel.shell.internal.view;

import carousel.api.node.NodeNames;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.DiskStatus;
import carousel.api.sam.SingletonStatus;
import carousel.text.Json.JsonObject;
import carousel.text.TextTable;
import java.util.List;
import java.util.Locale;

/** Formats the supervised applications as a table or as JSON. */
final class SamText {
    private SamText() {}

    static String of(List<ApplicationStatus> applications, NodeNames names) {
        if (applications.isEmpty()) {
            return "There are no applications.";
        }
        TextTable table = new TextTable("APPLICATION", "STATE", "INSTANCE", "PROCESS", "RESTARTS", "LAST FAILURE");
        applications.forEach(application -> table.row(
                application.name(),
                label(application),
                application.instance(),
                application.processId() == 0 ? "-" : application.processId(),
                application.restarts(),
                application.lastFailure()));
        StringBuilder text = new StringBuilder(table.toString());
        String separator = "\n\n";
        for (ApplicationStatus application : applications) {
            SingletonStatus singleton = application.singleton();
            if (singleton != null) {
                text.append(separator)
                        .append("Singleton ")
                        .append(application.name())
                        .append(placement(singleton, names));
                separator = "\n";
                application
                        .disks()
                        .forEach(disk -> text.append("\n  " + disk.device() + " is protected by: " + disk.describe()));
            }
        }
        return text.toString();
    }

    private static String placement(SingletonStatus singleton, NodeNames names) {
        return " " + singleton.describe(names.describe(singleton.ownerNodeId()))
                + (singleton.ownerNodeId() == 0
                        ? ". " + singleton.waitReason()
                        : " with fencing token " + singleton.fencingToken() + ".");
    }

    static JsonObject json(List<ApplicationStatus> applications) {
        return new JsonObject()
                .with("applications", applications.stream().map(SamText::json).toList());
    }

    private static JsonObject json(ApplicationStatus application) {
        SingletonStatus singleton = application.singleton();
        JsonObject json = new JsonObject()
                .with("name", application.name())
                .with("state", state(application))
                .with("instance", application.instance())
                .with("process_id", application.processId())
                .with("supervisor_id", application.supervisorId())
                .with("restarts", application.restarts())
                .with("last_failure", application.lastFailure())
                .with("user", application.user())
                .with("singleton", singleton != null);
        return singleton == null
                ? json
                : json.with("owner", Integer.toUnsignedLong(singleton.ownerNodeId()))
                        .with("fencing_token", singleton.fencingToken())
                        .with("wait_reason", singleton.waitReason())
                        .with("phase", singleton.phase().label())
                        .with(
                                "disks",
                                application.disks().stream().map(SamText::json).toList());
    }

    private static JsonObject json(DiskStatus disk) {
        return new JsonObject()
                .with("device", disk.device())
                .with("protection", disk.protection().label())
                .with("detail", disk.detail());
    }

    /** Returns the state for people, to whom "standby" is the maintenance mode and "running" means healthy. */
    private static String label(ApplicationStatus application) {
        SingletonStatus singleton = application.singleton();
        if (application.state() == State.RUNNING && singleton != null && singleton.ownerNodeId() != 0) {
            return singleton.phase().label();
        }
        return application.state() == State.STANDBY
                ? "idle"
                : state(application).replace('_', ' ');
    }

    private static String state(ApplicationStatus application) {
        return application.displayedState().name().toLowerCase(Locale.ROOT);
    }
}
