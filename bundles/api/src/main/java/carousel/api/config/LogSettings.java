package carousel.api.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The log destinations and levels of one subsystem, or the common settings for all subsystems (section {@code logging}
 * in corosync.conf(5); config reference 4.6).
 *
 * @param toStandardError {@code to_stderr}, default yes
 * @param toSyslog {@code to_syslog}, default yes
 * @param toLogFile {@code to_logfile}, default no
 * @param logFile {@code logging.logfile}, or null if not set
 * @param logFilePriority {@code logfile_priority}, the lowest priority that is written to the file and to standard
 *     error; default info
 * @param syslogFacility {@code syslog_facility} as its number in syslog(3), 0 to 23; default 3 (daemon)
 * @param syslogPriority {@code syslog_priority}, the lowest priority that is sent to syslog; default info
 * @param debug {@code debug}, which enables debug or trace messages regardless of the priorities
 */
public record LogSettings(
        boolean toStandardError,
        boolean toSyslog,
        boolean toLogFile,
        @Nullable Path logFile,
        LogPriority logFilePriority,
        int syslogFacility,
        LogPriority syslogPriority,
        Debug debug) {

    /** The messages that are logged regardless of the configured priorities. */
    public enum Debug {
        /** No additional messages. */
        OFF,
        /** Debug messages. */
        ON,
        /** Debug and trace messages. */
        TRACE
    }

    /** Returns Corosync's defaults. */
    public static LogSettings defaults() {
        return new LogSettings(true, true, false, null, LogPriority.INFO, 3, LogPriority.INFO, Debug.OFF);
    }
}
