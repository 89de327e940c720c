package carousel.shell.internal.view;

import carousel.api.internal.NodeNames;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.DiskStatus;
import carousel.api.sam.SingletonStatus;
import carousel.text.TextTable;
import carousel.text.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the supervised applications as a table or as JSON. */
final class SamText {
    private record ApplicationJson(
            String name,
            State state,
            int instance,
            long processId,
            long supervisorId,
            long restarts,
            String lastFailure,
            String user,
            boolean singleton) {}

    private record SingletonJson(
            long owner, long fencingToken, String waitReason, SingletonStatus.Phase phase, List<DiskStatus> disks) {}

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

    static String json(List<ApplicationStatus> applications) {
        return Json.text(
                Map.of("applications", applications.stream().map(SamText::json).toList()));
    }

    private static Object json(ApplicationStatus application) {
        SingletonStatus singleton = application.singleton();
        return Json.merge(
                new ApplicationJson(
                        application.name(),
                        application.displayedState(),
                        application.instance(),
                        application.processId(),
                        application.supervisorId(),
                        application.restarts(),
                        application.lastFailure(),
                        application.user(),
                        singleton != null),
                singleton == null
                        ? null
                        : new SingletonJson(
                                Integer.toUnsignedLong(singleton.ownerNodeId()),
                                singleton.fencingToken(),
                                singleton.waitReason(),
                                singleton.phase(),
                                application.disks()));
    }

    /** Returns the state for people, to whom "standby" is the maintenance mode and "running" means healthy. */
    private static String label(ApplicationStatus application) {
        SingletonStatus singleton = application.singleton();
        if (application.state() == State.RUNNING && singleton != null && singleton.ownerNodeId() != 0) {
            return singleton.phase().label();
        }
        return application.state() == State.STANDBY
                ? "idle"
                : application.displayedState().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
