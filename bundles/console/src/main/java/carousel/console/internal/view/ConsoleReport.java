package carousel.console.internal.view;

import java.util.List;

/**
 * The report that a node sends while a console page is open.
 *
 * @param debug {@code logging.debug}
 * @param traffic the samples of the last few seconds, oldest first
 * @param revision changes whenever the node's {@link Details} should be fetched again
 * @param processId the id of the node's process
 */
public record ConsoleReport(
        int id, String debug, List<Link> links, List<Traffic> traffic, long revision, String version, long processId) {
    public ConsoleReport {
        if (traffic.isEmpty()) {
            throw new IllegalArgumentException("The node has not sampled its traffic statistics yet.");
        }
        links = List.copyOf(links);
    }

    /** A link. Its state is {@code up}, {@code down}, or {@code out} if it is disabled or has no transport. */
    public record Link(
            int peer,
            int number,
            String transport,
            String address,
            String state,
            boolean active,
            long latencyMicros,
            int lossPercent,
            int mtuBytes) {
        Link withLatency(long micros) {
            return new Link(peer, number, transport, address, state, active, micros, lossPercent, mtuBytes);
        }
    }

    /** The rates of messages sent to the ring and of bytes sent on the links. */
    public record Traffic(long epochMillis, long messagesPerSecond, long bytesPerSecond) {}

    /** The large, rarely changing part of a node's state, which the console fetches on demand. */
    public record Details(List<InstalledBundle> bundles, List<Timeline.Event> events, List<Traffic> traffic) {}
}
