package carousel.service.notify.internal;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Detects an event receiver, such as a script, that connects to the node whenever it gets an event. Each such
 * connection causes another event, which results in an endless loop.
 *
 * <p>A connection does not reveal who started the connecting program, and its process has often exited by the time the
 * event is seen. The guard therefore relies on timing. If a program connects during several event deliveries and at no
 * other time, the guard pauses the deliveries twice. If the program does not connect during either pause, but connects
 * again with the delivery after each, the receiver is taken to be starting it. A connection at any other time clears
 * the suspicion.
 *
 * <p>Not thread-safe. Times are values of {@link System#nanoTime}.
 */
final class FeedbackGuard {
    /**
     * Client connections are reported with a delay. One that is reported within this time after an event delivery still
     * counts as opened during that delivery.
     */
    private static final long LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    /**
     * The length of the second pause in event deliveries. It differs from the first, so that a client that connects
     * periodically cannot match both by chance.
     */
    private static final long SECOND_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    /**
     * Connections that one process opens within this time count as one, because a command-line tool opens several in a
     * row.
     */
    private static final long SAME_RUN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int PAUSES_FOR_PROOF = 2;
    private static final int MIN_DELIVERIES_BEFORE_PAUSE = 2;
    private static final int MAX_DELIVERIES_BEFORE_PAUSE = 256;
    private static final int MAX_PROGRAMS = 256;

    private static final class Suspect {
        private long lastDelivery;
        private int deliveries;
        private int pauses;
        private boolean isProven;
    }

    private final Map<String, Suspect> suspects = new HashMap<>();
    private final Set<String> openedDuringDelivery = new HashSet<>();
    private int deliveriesBeforePause = MIN_DELIVERIES_BEFORE_PAUSE;
    private long delivery;
    private boolean isDelivering;
    private long pauseNanos;
    private long endedNanos;
    private String unrelatedProcess = "";
    private long unrelatedNanos;

    void deliveryStarted() {
        delivery++;
        isDelivering = true;
        pauseNanos = 0;
    }

    /**
     * Records the end of an event delivery.
     *
     * @param wasHandled false if the event receiver was unavailable or timed out. The connections seen meanwhile then
     *     cannot be attributed to it
     */
    void deliveryEnded(long nowNanos, boolean wasHandled) {
        isDelivering = false;
        endedNanos = nowNanos;
        if (!wasHandled) {
            suspects.clear();
            pauseNanos = 0;
        }
    }

    /**
     * Records that a client connected or disconnected. Returns whether that connection was opened while an event was
     * being delivered to the receiver.
     */
    boolean observe(ClusterEvent.Application event, long nowNanos) {
        if (!event.isConnected()) {
            return openedDuringDelivery.remove(event.application());
        }
        if (event.process().equals(unrelatedProcess) && nowNanos - unrelatedNanos < SAME_RUN_NANOS) {
            return false;
        }
        if (isDelivering || (delivery > 0 && nowNanos - endedNanos <= LAG_NANOS)) {
            openedDuringDelivery.add(event.application());
            suspect(event.program());
            return true;
        }
        unrelatedProcess = event.process();
        unrelatedNanos = nowNanos;
        boolean wasSuspect = suspects.remove(event.program()) != null;
        if (nowNanos - endedNanos > SECOND_PAUSE_NANOS) {
            deliveriesBeforePause = MIN_DELIVERIES_BEFORE_PAUSE;
        } else if (wasSuspect && pauseNanos > 0) {
            pauseNanos = 0;
            // The suspected program connected during the pause. Pause less often, so that a client that reconnects
            // rapidly does not keep delaying the event deliveries.
            deliveriesBeforePause = Math.min(2 * deliveriesBeforePause, MAX_DELIVERIES_BEFORE_PAUSE);
        }
        return false;
    }

    private void suspect(String program) {
        if (suspects.size() == MAX_PROGRAMS && !suspects.containsKey(program)) {
            suspects.clear();
        }
        Suspect suspect = suspects.computeIfAbsent(program, name -> new Suspect());
        if (suspect.isProven || suspect.lastDelivery == delivery) {
            return;
        }
        suspect.lastDelivery = delivery;
        suspect.deliveries++;
        if (suspect.pauses == PAUSES_FOR_PROOF) {
            suspect.isProven = true;
        } else if (suspect.deliveries >= deliveriesBeforePause) {
            suspect.pauses++;
            pauseNanos = suspect.pauses == 1 ? FIRST_PAUSE_NANOS : SECOND_PAUSE_NANOS;
        }
    }

    /** Returns how long the next delivery has to wait; zero or less if it may start. */
    long remainingPauseNanos(long nowNanos) {
        return pauseNanos > 0 ? endedNanos + pauseNanos - nowNanos : 0;
    }

    /**
     * Returns whether the event receiver has been shown to start this program, and so to cause its connections to the
     * node.
     */
    boolean belongsToReceiver(String program) {
        Suspect suspect = suspects.get(program);
        return suspect != null && suspect.isProven;
    }
}
