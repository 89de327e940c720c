package carousel.api.config;

/**
 * The log priorities, named as in {@code syslog_priority} and {@code logfile_priority}. The ordinal is the syslog
 * level.
 */
public enum LogPriority {
    /** The system is unusable. */
    EMERG,
    /** Immediate action is required. */
    ALERT,
    /** A critical condition. */
    CRIT,
    /** An error. */
    ERR,
    /** A warning. */
    WARNING,
    /** A normal but significant event. */
    NOTICE,
    /** An informational message. */
    INFO,
    /** A message for debugging. */
    DEBUG
}
