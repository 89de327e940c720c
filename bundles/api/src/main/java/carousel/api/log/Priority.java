package carousel.api.log;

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
     */
    public static final Marker NOTICE = MarkerFactory.getMarker("notice");

    private Priority() {}
}
