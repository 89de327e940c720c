package carousel.console.internal.view;

import carousel.api.knet.LinkStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Tracks one link over its recent samples: its heartbeat loss and its state changes. */
final class LinkHistory {
    static final int SAMPLES = 30;

    private record Heartbeats(long pings, long pongs) {}

    private final Deque<Heartbeats> heartbeats = new ArrayDeque<>();
    private @Nullable LinkStatus last;

    /** Whether the link went down because its peer stopped cleanly. */
    private boolean isPeerStopped;

    /** @param hasStoppedCleanly tests a node id. It is called only when the link goes down */
    ConsoleReport.Link sample(LinkStatus link, Timeline timeline, IntPredicate hasStoppedCleanly) {
        if (isPeerStopped) {
            heartbeats.clear(); // A stopped node's missing responses are no packet loss.
            isPeerStopped = !link.connected();
        }
        if (last != null && last.connected() && state(link).equals("down") && hasStoppedCleanly.test(link.hostId())) {
            isPeerStopped = true;
            timeline.add(
                    Timeline.Kind.LINK,
                    false,
                    "Link " + link.linkNumber() + " to " + link.hostName() + " is down, because that node has stopped");
        } else if (last != null) {
            recordChange(last, link, timeline);
        }
        last = link;
        return new ConsoleReport.Link(
                link.hostId(),
                link.linkNumber(),
                link.transport(),
                link.remoteAddress(),
                state(link),
                link.active(),
                link.latencyMicros(),
                lossPercent(
                        link.statistics().ping().txPackets(),
                        link.statistics().pong().rxPackets()),
                link.dataMtuBytes());
    }

    private static void recordChange(LinkStatus before, LinkStatus now, Timeline timeline) {
        boolean changed = !state(before).equals(state(now));
        if (changed
                || (now.connected()
                        && now.statistics().downCount() > before.statistics().downCount())) {
            timeline.add(
                    Timeline.Kind.LINK,
                    !changed || !now.connected(),
                    "Link " + now.linkNumber() + " to " + now.hostName()
                            + (changed ? " is " + (now.enabled() ? state(now) : "disabled") : " was briefly down"));
        }
    }

    private static String state(LinkStatus link) {
        if (!link.enabled()) {
            return "out";
        }
        return link.connected() ? "up" : "down";
    }

    /** Adds the current counters as a sample, and returns the heartbeat loss over the recent samples. */
    int lossPercent(long pings, long pongs) {
        if (!heartbeats.isEmpty() && pings < heartbeats.getLast().pings()) {
            heartbeats.clear(); // the counters were cleared
        }
        heartbeats.add(new Heartbeats(pings, pongs));
        Heartbeats first = heartbeats.size() > SAMPLES ? heartbeats.removeFirst() : heartbeats.getFirst();
        long due = pings - first.pings() - 1; // the last ping may still be in flight
        long lost = due - (pongs - first.pongs());
        return due <= 0 || lost <= 0 ? 0 : (int) (100 * lost / due);
    }
}
