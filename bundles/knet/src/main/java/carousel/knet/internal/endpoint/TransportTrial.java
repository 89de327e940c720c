package carousel.knet.internal.endpoint;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.transport.TransportLink;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.Link;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tests an endpoint's new transport on the links that were up before the change (knet-connectivity 13). One peer proves
 * the transport by responding to pings and to a batch. The other links are still pinged, so that they return quickly.
 * The trial counts rounds instead of time, so a pause of this node is no failure.
 */
final class TransportTrial {
    private static final long ROUND_MILLIS = 25;
    private static final long MIN_TIMEOUT_MILLIS = 250;
    private static final long MAX_TIMEOUT_MILLIS = 2000;
    private static final long CONNECTION_TIMEOUT_MILLIS = 5000;

    /** The first pongs may respond to pings that the previous transport has sent. */
    private static final int PONGS = 3;

    /**
     * A transport that carries pings but loses batches stalls the ring, so it fails before the timeout. Random loss
     * takes pings and probes alike, and lets a probe fail this often with a probability below 1 in 100,000.
     */
    private static final int MAX_BATCHES_WITH_PONG = 12;

    private final EventLoop loop;
    private final ControlSender control;
    private final CryptoSlots crypto;
    private final Runnable beforeRound;
    private final Consumer<String> onFailure;
    private final LoopTimer timer;
    private final Map<Link, Progress> awaited = new LinkedHashMap<>();
    private boolean isProven;
    private long roundsLeft;
    private long roundNanos;

    private static final class Progress {
        int pongs;
        int batchesWithPong;
    }

    /** @param onFailure receives a clause that says what the transport did not do */
    TransportTrial(
            EventLoop loop,
            ControlSender control,
            CryptoSlots crypto,
            Runnable beforeRound,
            Consumer<String> onFailure) {
        this.loop = loop;
        this.control = control;
        this.crypto = crypto;
        this.beforeRound = beforeRound;
        this.onFailure = onFailure;
        timer = loop.newTimer(this::round);
    }

    /** Starts waiting for the links that are up now, and for those that an unfinished trial still awaits. */
    void start(List<Link> links, boolean needsConnections) {
        // Within one ping interval, a peer loses at most one ping, and the token does not time out.
        long timeoutMillis = needsConnections ? CONNECTION_TIMEOUT_MILLIS : MIN_TIMEOUT_MILLIS;
        for (Link link : links) {
            if (link.isConnected() || awaited.containsKey(link)) {
                awaited.put(link, new Progress());
                link.batches.start(link, crypto.overhead());
                timeoutMillis = Math.max(
                        timeoutMillis,
                        Math.min(MAX_TIMEOUT_MILLIS, link.settings().pingIntervalMillis()));
            }
        }
        isProven = false;
        roundsLeft = timeoutMillis / ROUND_MILLIS;
        roundNanos = loop.nanoTime();
        timer.start(0);
    }

    boolean isRunning() {
        return !awaited.isEmpty();
    }

    void forget(Link link) {
        awaited.remove(link);
    }

    void cancel() {
        awaited.clear();
        timer.cancel();
    }

    private void round() {
        beforeRound.run();
        awaited.keySet().removeIf(link -> !link.isSwitchedOn());
        awaited.forEach((link, progress) -> progress.pongs += link.heartbeat.hasPongAfter(roundNanos) ? 1 : 0);
        List<Link> returned = awaited.entrySet().stream()
                .filter(entry ->
                        entry.getValue().pongs >= PONGS && entry.getKey().isConnected())
                .map(Map.Entry::getKey)
                .toList();
        isProven |= returned.stream().anyMatch(link -> link.batches.hasPassed());
        if (isProven) {
            returned.forEach(awaited::remove);
        }
        if (awaited.isEmpty()) {
            return;
        }
        if (roundsLeft-- > 0 && !losesBatches()) {
            send();
        } else if (isProven) {
            cancel();
        } else if (returned.isEmpty()) {
            onFailure.accept("it did not bring back "
                    + describe(awaited.keySet().iterator().next()));
        } else {
            onFailure.accept("it carries pings on " + describe(returned.get(0)) + ", but loses or truncates large"
                    + " packets or those of a batch");
        }
    }

    /** Returns whether there are links that respond to pings, and all of them have lost too many batches. */
    private boolean losesBatches() {
        List<Progress> responding = awaited.values().stream()
                .filter(progress -> progress.pongs >= PONGS)
                .toList();
        return !isProven
                && !responding.isEmpty()
                && responding.stream().allMatch(progress -> progress.batchesWithPong > MAX_BATCHES_WITH_PONG);
    }

    private void send() {
        long previousNanos = roundNanos;
        roundNanos = loop.nanoTime();
        timer.start(TimeUnit.MILLISECONDS.toNanos(ROUND_MILLIS));
        new LinkedHashMap<>(awaited).forEach((link, progress) -> {
            TransportLink transportLink = link.transportLink();
            if (transportLink == null || !transportLink.isConnected()) {
                return;
            }
            link.heartbeat.pingSent(roundNanos);
            control.ping(link, true);
            boolean hasPong = link.heartbeat.hasPongAfter(previousNanos);
            if (!isProven
                    && !link.batches.hasPassed()
                    && link.batches.sendIfDue(link, hasPong, control, crypto.overhead())
                    && hasPong) {
                progress.batchesWithPong++;
            }
        });
    }

    private static String describe(Link link) {
        return "link " + link.number + " to node " + link.host.id;
    }
}
