package carousel.itest.satellites;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * Messages of one satellite to all: sends the next as soon as few enough are on their way to anybody, and notes when the last had each. On the loop only, but for
 * {@link #done}.
 */
final class Flow {
    private final int receivers;
    private final int window;
    private final int bytes;
    private final BiPredicate<Long, Integer> sender;
    private final int[] arrivals;
    private final long[] sentNanos;
    private final long[] lastNanos;
    private int sent;
    private int complete;

    /** Done when everybody has had every message. */
    final CompletableFuture<Void> done = new CompletableFuture<>();

    /**
     * A flow that has not begun.
     *
     * @param window messages that may be on their way
     * @param sender sends a message by its number and length; false when it has to be tried again
     */
    Flow(int receivers, int count, int window, int bytes, BiPredicate<Long, Integer> sender) {
        this.receivers = receivers;
        this.window = window;
        this.bytes = bytes;
        this.sender = sender;
        arrivals = new int[count];
        sentNanos = new long[count];
        lastNanos = new long[count];
    }

    /** Sends what may be sent. */
    void pump() {
        while (sent < arrivals.length && sent - complete < window && sendOne()) {
            // one after the other
        }
    }

    /** Sends the next, whatever is on its way; false when it has to be tried again. */
    boolean sendOne() {
        sentNanos[sent] = System.nanoTime();
        boolean taken = sender.test((long) sent, bytes);
        sent += taken ? 1 : 0;
        return taken;
    }

    /** Somebody has a message. */
    void arrived(long number) {
        if (number < 0 || number >= arrivals.length || ++arrivals[(int) number] < receivers) {
            return;
        }
        lastNanos[(int) number] = System.nanoTime();
        complete++;
        if (complete == arrivals.length) {
            done.complete(null);
        } else {
            pump();
        }
    }

    /** Deliveries in a second, over all receivers. */
    long rate() {
        long nanos = lastNanos[arrivals.length - 1] - sentNanos[0];
        return (long) ((double) receivers * arrivals.length * 1e9 / nanos);
    }

    /** Microseconds until the last one had a message: the median, 99 of 100, and the worst. */
    String latencies() {
        long[] micros = new long[arrivals.length];
        for (int i = 0; i < micros.length; i++) {
            micros[i] = (lastNanos[i] - sentNanos[i]) / 1000;
        }
        Arrays.sort(micros);
        return micros[micros.length / 2] + " " + micros[micros.length * 99 / 100] + " " + micros[micros.length - 1];
    }
}
