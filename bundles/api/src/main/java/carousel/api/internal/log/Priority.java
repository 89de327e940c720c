package carousel.api.internal.log;

import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * Markers for the Corosync log priorities that SLF4J lacks, used as in {@code log.info(Priority.NOTICE, "...")}. A
 * logging backend that does not know the markers uses only the level.
 */
public final class Priority {
    /** The system is unusable. Use it with level error. */
    public static final Marker EMERG = MarkerFactory.getMarker("emerg");

    /** Immediate action is required. Use it with level error. */
    public static final Marker ALERT = MarkerFactory.getMarker("alert");

    /** A critical condition. Use it with level error. */
    public static final Marker CRIT = MarkerFactory.getMarker("crit");

    /**
     * A normal but significant event, like most messages that operators look for (logging 8). Use it with level info.
     * Its name is empty if the backend is slf4j-simple, which would print the name as the first word of the message.
     */
    public static final Marker NOTICE = MarkerFactory.getMarker(printsMarkersInMessage() ? "" : "notice");

    private Priority() {}

    private static boolean printsMarkersInMessage() {
        return LoggerFactory.getILoggerFactory().getClass().getName().equals("org.slf4j.simple.SimpleLoggerFactory");
    }
}
