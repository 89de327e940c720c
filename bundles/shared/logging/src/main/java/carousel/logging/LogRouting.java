package carousel.logging;

import java.util.List;
import java.util.Map;

/**
 * The routes from subsystems to sinks.
 *
 * @param subsystems the routes of the subsystems that have their own settings
 * @param others the routes of all other subsystems
 * @param callers whether a sink needs the source location, which costs a few microseconds per line
 */
public record LogRouting(Map<String, List<Route>> subsystems, List<Route> others, boolean callers) {
    /** Makes shallow, unmodifiable copies of the map and the list. */
    public LogRouting {
        subsystems = Map.copyOf(subsystems);
        others = List.copyOf(others);
    }

    /**
     * One destination for the lines of a subsystem.
     *
     * @param sink the sink that receives the lines
     * @param lowest the least urgent priority that the sink receives
     */
    public record Route(LogSink sink, LogPriority lowest) {}
}
