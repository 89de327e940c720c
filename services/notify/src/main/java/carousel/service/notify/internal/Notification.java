package carousel.service.notify.internal;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;

/**
 * An event as it is sent to one receiver. Every attempt to send it has the same time and sequence number.
 *
 * @param time when the event happened
 * @param queuedNanos when the event was queued, by {@link System#nanoTime}
 * @param sequence counts the receiver's events, starting at 1
 */
record Notification(ClusterEvent event, Instant time, long queuedNanos, long sequence) {
    private static final DateTimeFormatter RFC_3339 = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** Returns the fields of the event, followed by the time and the sequence number. */
    Map<String, Object> fields() {
        Map<String, Object> fields = event.fields();
        fields.put("time", RFC_3339.format(time));
        fields.put("sequence", sequence);
        return fields;
    }
}
