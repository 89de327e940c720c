package carousel.console.internal;

import java.util.List;

/**
 * What a node tells while somebody looks.
 *
 * @param debug {@code logging.debug}
 * @param traffic the last few seconds, the oldest first
 * @param revision another one whenever its {@link Details} are worth asking for again
 */
record NodeReport(int id, String debug, List<Link> links, List<Traffic> traffic, long revision) {
    NodeReport {
        if (traffic.isEmpty()) {
            throw new IllegalArgumentException("No sample has been taken yet.");
        }
        links = List.copyOf(links);
    }

    /** @param state {@code up}, {@code down}, or {@code out} when it is switched off or has no transport */
    record Link(
            int peer,
            int number,
            String transport,
            String address,
            String state,
            boolean active,
            long latencyMicros,
            int lossPercent,
            int mtuBytes) {}

    /** Messages that the node sent to the ring, and bytes that it sent on its links. */
    record Traffic(long epochMillis, long messagesPerSecond, long bytesPerSecond) {}

    /** What is long and changes seldom. */
    record Details(List<InstalledBundle> bundles, List<Timeline.Event> events, List<Traffic> traffic) {}
}
