package carousel.shell.internal.view;

import carousel.api.node.NodeStatus;
import carousel.text.Colour;
import carousel.text.TextTable;
import carousel.text.json.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Formats the cluster services and their states as a table or as JSON. */
final class ServicesText {
    private static final String UNKNOWN_CELL = "-";

    private enum State {
        /** The service is running in the node. */
        ATTACHED("attached"),
        /** Another service has the same id. This one takes over when that one stops. */
        STANDING_BY("spare"),
        /** The service is registered but not running: it is not configured, it failed, or no node is running. */
        NOT_ATTACHED("not attached"),
        /** The service is not registered, because its bundle is stopped or its OSGi component is unsatisfied. */
        NO_SERVICE("no service");

        private final String label;

        State(String label) {
            this.label = label;
        }
    }

    private record Row(InstalledService service, State state) {}

    private record ServiceJson(
            @Nullable Integer id,
            String name,
            @Nullable String description,
            State state,
            String bundle,
            String version,
            long bundleId) {}

    private ServicesText() {}

    /**
     * Formats the services as a table.
     *
     * @param services services with the same id must be in registration order
     * @param status null if no node is running
     */
    static TextTable of(List<InstalledService> services, @Nullable NodeStatus status) {
        TextTable table = new TextTable("ID", "NAME", "DESCRIPTION", "STATE", "BUNDLE", "VERSION", "BUNDLE_ID");
        for (Row row : rows(services, status)) {
            InstalledService service = row.service;
            boolean hasId = service.id() != InstalledService.UNKNOWN;
            table.row(
                    hasId ? service.id() : UNKNOWN_CELL,
                    service.name(),
                    service.description().isEmpty() ? UNKNOWN_CELL : service.description(),
                    switch (row.state) {
                        case ATTACHED -> Colour.goodOrBad(true, row.state.label);
                        case NO_SERVICE -> Colour.goodOrBad(false, row.state.label);
                        default -> row.state.label;
                    },
                    service.bundle(),
                    service.version(),
                    service.bundleId());
        }
        return table;
    }

    /** Formats the services as JSON. An unregistered service has no id and no description. */
    static String json(List<InstalledService> services, @Nullable NodeStatus status) {
        return Json.text(Map.of(
                "services",
                rows(services, status).stream().map(ServicesText::json).toList()));
    }

    private static ServiceJson json(Row row) {
        InstalledService service = row.service;
        return new ServiceJson(
                service.id() == InstalledService.UNKNOWN ? null : service.id(),
                service.name(),
                service.description().isEmpty() ? null : service.description(),
                row.state,
                service.bundle(),
                service.version(),
                service.bundleId());
    }

    private static List<Row> rows(List<InstalledService> services, @Nullable NodeStatus status) {
        List<Row> rows = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (InstalledService service : services) {
            Map<Integer, String> names = status == null ? Map.of() : status.services();
            // Look for the name too: if a LocalService shares its id with another service, the node's status lists it
            // under a different number.
            String attached = names.containsKey(service.id()) && names.containsValue(service.name())
                    ? service.name()
                    : names.get(service.id());
            State state;
            if (!service.registered()) {
                state = State.NO_SERVICE;
            } else if (attached == null) {
                state = State.NOT_ATTACHED;
            } else if (attached.equals(service.name()) && seen.add(service.id() + " " + service.name())) {
                state = State.ATTACHED;
            } else {
                state = State.STANDING_BY;
            }
            rows.add(new Row(service, state));
        }
        return rows;
    }
}
