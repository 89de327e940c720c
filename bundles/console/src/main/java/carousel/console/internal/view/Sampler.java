package carousel.console.internal.view;

import carousel.api.config.ClusterConfiguration;
import carousel.api.knet.ConnectivityView;
import carousel.api.knet.LinkStatus;
import carousel.api.knet.PathReport;
import carousel.api.knet.PeerReport;
import carousel.api.node.NodeStatus;
import carousel.console.internal.view.ConsoleReport.Traffic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives rates and events from the node's counters. It runs even with no page open, because users open the page after
 * something has happened.
 */
public final class Sampler {
    private static final int KEPT_SAMPLES = 300;
    private static final int REPORTED_SAMPLES = 3;

    private record LinkId(int peer, int number) {}

    private record Totals(long epochMillis, long messages, long bytes) {}

    private final Timeline timeline;
    private final String version;
    private final Deque<Traffic> traffic = new ArrayDeque<>();
    private Map<LinkId, LinkHistory> histories = Map.of();
    private List<ConsoleReport.Link> links = List.of();
    private @Nullable Totals totals;

    public Sampler(Timeline timeline, String version) {
        this.timeline = timeline;
        this.version = version;
    }

    synchronized void sample(NodeStatus status, long epochMillis, IntPredicate hasStoppedCleanly) {
        Map<LinkId, LinkHistory> present = new HashMap<>();
        links = new ArrayList<>();
        long bytes = 0;
        for (LinkStatus link : status.links()) {
            if (link.hostId() != status.nodeId()) {
                LinkId id = new LinkId(link.hostId(), link.linkNumber());
                LinkHistory history = Objects.requireNonNullElseGet(histories.get(id), LinkHistory::new);
                present.put(id, history);
                links.add(history.sample(link, timeline, hasStoppedCleanly));
                bytes += link.statistics().data().txBytes();
            }
        }
        histories = present;
        addTraffic(new Totals(epochMillis, status.ring().messagesSent(), bytes));
    }

    private void addTraffic(Totals now) {
        Totals before = Objects.requireNonNullElse(totals, now);
        totals = now;
        long millis = now.epochMillis() - before.epochMillis();
        traffic.add(new Traffic(
                now.epochMillis(),
                perSecond(now.messages() - before.messages(), millis),
                perSecond(now.bytes() - before.bytes(), millis)));
        if (traffic.size() > KEPT_SAMPLES) {
            traffic.removeFirst();
        }
    }

    /** Returns the rate per second, or 0 if the counters were cleared or the clock was set back. */
    private static long perSecond(long count, long millis) {
        return count <= 0 || millis <= 0 ? 0 : Math.round(count * 1000.0 / millis);
    }

    synchronized ConsoleReport report(ClusterConfiguration configuration, ConnectivityView connectivity) {
        return new ConsoleReport(
                configuration.local().nodeId(),
                Objects.toString(configuration.map().get("logging.debug"), "off"),
                withRecentRoundTrips(links, connectivity),
                traffic().subList(Math.max(0, traffic.size() - REPORTED_SAMPLES), traffic.size()),
                timeline.revision(),
                version,
                ProcessHandle.current().pid());
    }

    /** Replaces knet's running mean, in which the slow first heartbeats of a starting node dominate for minutes. */
    static List<ConsoleReport.Link> withRecentRoundTrips(
            List<ConsoleReport.Link> links, ConnectivityView connectivity) {
        Map<LinkId, Long> recentMicros = new HashMap<>();
        List<PeerReport> peers = connectivity.reports().isEmpty()
                ? List.of()
                : connectivity.reports().get(0).peers();
        for (PeerReport peer : peers) {
            for (PathReport path : peer.links()) {
                if (path.roundTripMicros() > 0) {
                    recentMicros.put(new LinkId(peer.nodeId(), path.linkNumber()), path.roundTripMicros());
                }
            }
        }
        return links.stream()
                .map(link -> link.withLatency(
                        recentMicros.getOrDefault(new LinkId(link.peer(), link.number()), link.latencyMicros())))
                .toList();
    }

    public synchronized List<Traffic> traffic() {
        return List.copyOf(traffic);
    }

    long revision() {
        return timeline.revision();
    }
}
