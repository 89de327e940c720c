package carousel.api.config;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The section {@code logging} of corosync.conf (config reference 4.6, logging reference).
 *
 * @param timestamp {@code timestamp}, default hires
 * @param fileLine the key "fileline": whether log lines include the source file and line; default off
 * @param functionName {@code function_name}, default off
 * @param blackbox {@code blackbox}: whether the flight recorder is enabled; default on
 * @param common the settings of all subsystems that have no {@code logger_subsys} section
 * @param subsystems the settings by subsystem name, such as {@code TOTEM} or {@code KNET}. Keys that a {@code
 *     logger_subsys} section omits are inherited from {@code common}
 */
public record LoggingConfiguration(
        Timestamp timestamp,
        boolean fileLine,
        boolean functionName,
        boolean blackbox,
        LogSettings common,
        SortedMap<String, LogSettings> subsystems) {

    /** The precision of the timestamp at the start of a log line. */
    public enum Timestamp {
        /** No timestamp. */
        OFF,
        /** Timestamps have a precision of one second. */
        ON,
        /** Timestamps have a precision of one millisecond. */
        HIRES
    }

    /** Returns Corosync's defaults. */
    public static LoggingConfiguration defaults() {
        return new LoggingConfiguration(Timestamp.HIRES, false, false, true, LogSettings.defaults(), new TreeMap<>());
    }

    /** Returns the effective settings of a subsystem. */
    public LogSettings of(String subsystem) {
        return subsystems.getOrDefault(subsystem, common);
    }
}
