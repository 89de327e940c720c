package carousel.api.internal.log;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The most recent lines of the node's log, kept in memory: at most 1,000 lines and 500,000 characters. They include the
 * priority info and above, and debug lines where the configuration enables them.
 *
 * <p>This service is thread-safe and does no I/O. It does not exist where the node writes to the log of another
 * application, as in Karaf.
 */
@ProviderType
public interface RecentLog {
    /**
     * One log event.
     *
     * @param sequence the number of the line, counted from 1 at the start of the process
     * @param epochMillis the time of the event
     * @param priority emerg, alert, crit, error, warning, notice, info, debug or trace
     * @param subsystem the subsystem, such as {@code TOTEM}
     * @param text the message and any stack trace, truncated to 8,000 characters; it can contain control characters
     */
    record Line(long sequence, long epochMillis, String priority, String subsystem, String text) {}

    /**
     * Returns the newest lines, oldest first.
     *
     * @param afterSequence the number of the last line that the caller already has, or 0
     * @param maxLines the maximum number of lines; older ones are omitted
     */
    List<Line> lines(long afterSequence, int maxLines);
}
