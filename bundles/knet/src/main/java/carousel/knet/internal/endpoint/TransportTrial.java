package carousel.knet.internal.endpoint;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.transport.TransportLink;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.Link;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Pings the links that were up before a change of their transport, until they all respond. It counts rounds instead of
 * time, so a pause of this node is no failure.
 */
final class TransportTrial {
    private static final long ROUND_MILLIS = 25;
    private static final long MIN_TIMEOUT_MILLIS = 250;
    private static final long MAX_TIMEOUT_MILLIS = 2000;
    private static final long CONNECTION_TIMEOUT_MILLIS = 5000;

    /** The first pongs may respond to pings that the previous transport has sent. */
    private static final int PONGS = 3;

    private final EventLoop loop;
    private final ControlSender control;
    private final Runnable beforeRound;
    private final Consumer<Link> onSilence;
    private final LoopTimer timer;
    private final Map<Link, Integer> missingPongs = new LinkedHashMap<>();
    private long roundsLeft;
    private long roundNanos;

    TransportTrial(EventLoop loop, ControlSender control, Runnable beforeRound, Consumer<Link> onSilence) {
        this.loop = loop;
        this.control = control;
        this.beforeRound = beforeRound;
        this.onSilence = onSilence;
        timer = loop.newTimer(this::round);
    }

    /** Starts waiting for the links that are up now, and for those that an unfinished trial still awaits. */
    void start(List<Link> links, boolean needsConnections) {
        // Within one ping interval, a peer loses at most one ping, and the token does not time out.
        long timeoutMillis = needsConnections ? CONNECTION_TIMEOUT_MILLIS : MIN_TIMEOUT_MILLIS;
        for (Link link : links) {
            if (link.isConnected() || missingPongs.containsKey(link)) {
                missingPongs.put(link, PONGS);
                timeoutMillis = Math.max(
                        timeoutMillis,
                        Math.min(MAX_TIMEOUT_MILLIS, link.settings().pingIntervalMillis()));
            }
        }
        roundsLeft = timeoutMillis / ROUND_MILLIS;
        roundNanos = loop.nanoTime();
        timer.start(0);
    }

    boolean isRunning() {
        return !missingPongs.isEmpty();
    }

    void forget(Link link) {
        missingPongs.remove(link);
    }

    void cancel() {
        missingPongs.clear();
        timer.cancel();
    }

    private void round() {
        beforeRound.run();
        missingPongs.replaceAll((link, count) -> link.heartbeat.hasPongAfter(roundNanos) ? count - 1 : count);
        missingPongs
                .entrySet()
                .removeIf(entry -> !entry.getKey().isSwitchedOn()
                        || (entry.getValue() <= 0 && entry.getKey().isConnected()));
        List<Link> awaited = List.copyOf(missingPongs.keySet());
        if (awaited.isEmpty()) {
            return;
        }
        if (roundsLeft-- == 0) {
            onSilence.accept(awaited.get(0));
            return;
        }
        roundNanos = loop.nanoTime();
        timer.start(TimeUnit.MILLISECONDS.toNanos(ROUND_MILLIS));
        for (Link link : awaited) {
            TransportLink transportLink = link.transportLink();
            if (transportLink != null && transportLink.isConnected()) {
                link.heartbeat.pingSent(roundNanos);
                control.ping(link, true);
            }
        }
    }
}
