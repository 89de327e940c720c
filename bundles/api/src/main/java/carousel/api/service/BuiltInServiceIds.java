package carousel.api.service;

import carousel.api.config.ClusterConfiguration;
import java.util.Map;
import java.util.Optional;

/**
 * Detects a user's service that has the same id (8 to 63) as a built-in service. A node of version 0.2.0 runs only one
 * of the two. Later versions run both, because their built-in {@link LocalService}s do not reserve ids.
 */
public final class BuiltInServiceIds {
    private record BuiltIn(String name, String section) {}

    private static final Map<Integer, BuiltIn> BY_ID = Map.of(
            8, new BuiltIn("satellite", "satellites"),
            33, new BuiltIn("maglev", "maglev"),
            34, new BuiltIn("nozzle", "nozzle"));

    private BuiltInServiceIds() {}

    /**
     * Returns a warning if a user's service has the id of a built-in service that the configuration turns on.
     *
     * @param service how the warning names the user's service
     */
    public static Optional<String> conflict(String service, int id, ClusterConfiguration configuration) {
        BuiltIn builtIn = BY_ID.get(id);
        if (builtIn == null
                || configuration.keys().keySet().stream().noneMatch(key -> key.startsWith(builtIn.section + "."))) {
            return Optional.empty();
        }
        return Optional.of("Service id conflict: " + service + " uses the id " + id + ", as does the built-in service "
                + builtIn.name + ", which the section " + builtIn.section + " enables. Both run on this node, but"
                + " a node of version 0.2.0 runs only one of them. Give your service another id.");
    }
}
