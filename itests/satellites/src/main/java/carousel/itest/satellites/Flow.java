package carousel.itest.satellites;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * Sends messages from one satellite to all, with a bounded number in flight, and records when the last receiver got
 * each. Use only on the loop, except for {@link #done}.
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

    /** Completes when all receivers have all messages. */
    final CompletableFuture<Void> done = new CompletableFuture<>();

    /**
     * Creates a flow that has not started.
     *
     * @param window the maximum number of messages in flight
     * @param sender sends a message with a given number and length; returns false if it must be retried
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

    /** Sends as many messages as the window allows. */
    void pump() {
        while (sent < arrivals.length && sent - complete < window && sendOne()) {
            // the condition does the work
        }
    }

    /** Sends the next message regardless of the window. Returns false if it must be retried. */
    boolean sendOne() {
        sentNanos[sent] = System.nanoTime();
        boolean taken = sender.test((long) sent, bytes);
        sent += taken ? 1 : 0;
        return taken;
    }

    /** Records that one receiver has a message. */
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

    /** Returns the deliveries per second, summed over all receivers. */
    long rate() {
        long nanos = lastNanos[arrivals.length - 1] - sentNanos[0];
        return (long) ((double) receivers * arrivals.length * 1e9 / nanos);
    }

    /** Returns the median, 99th percentile and maximum latency to the last receiver, in microseconds. */
    String latencies() {
        long[] micros = new long[arrivals.length];
        for (int i = 0; i < micros.length; i++) {
            micros[i] = (lastNanos[i] - sentNanos[i]) / 1000;
        }
        Arrays.sort(micros);
        return micros[micros.length / 2] + " " + micros[micros.length * 99 / 100] + " " + micros[micros.length - 1];
    }
}
