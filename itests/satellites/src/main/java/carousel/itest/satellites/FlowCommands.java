package carousel.itest.satellites;

import carousel.api.loop.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands that measure messages of one to many, whoever carries them.
 *
 * <pre>
 * flood N BYTES WINDOW one sends N messages to all, so many at a time; answers with deliveries in a second
 * late N MILLIS        it sends N messages of 64 bytes, one each so many milliseconds; answers after how many microseconds the last receiver had it:
 *                      the median, 99 of 100, and the worst
 * </pre>
 */
final class FlowCommands {
    private static final int SHORT_BYTES = 64;
    private static final int TIMEOUT_SECONDS = 120;

    private final EventLoop loop;

    // On the loop.
    private int receivers;
    private BiPredicate<Long, Integer> sender = (number, bytes) -> false;
    private @Nullable Flow flow;

    FlowCommands(EventLoop loop) {
        this.loop = loop;
    }

    /**
     * Sets the number of receivers and the sender. Call on the loop.
     *
     * @param newSender sends a message with a given number and length; returns false if it must be retried
     */
    void configure(int newReceivers, BiPredicate<Long, Integer> newSender) {
        receivers = newReceivers;
        sender = newSender;
    }

    /** Records that one receiver has a message. Call on the loop. */
    void arrived(long number) {
        Flow running = flow;
        if (running != null) {
            running.arrived(number);
        }
    }

    /** Resumes sending after a message was rejected. Call on the loop. */
    void pump() {
        Flow running = flow;
        if (running != null) {
            running.pump();
        }
    }

    /** Runs a command and waits for its result. Do not call on the loop. */
    String run(String[] arguments) throws InterruptedException {
        return switch (arguments[0]) {
            case "flood" ->
                await(
                        begin(
                                Integer.parseInt(arguments[1]),
                                Integer.parseInt(arguments[3]),
                                Integer.parseInt(arguments[2])),
                        true);
            case "late" -> measureLatency(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
            default -> "unknown command " + arguments[0];
        };
    }

    private <T> T onLoop(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, loop).join();
    }

    private Flow begin(int count, int window, int bytes) {
        return onLoop(() -> {
            Flow begun = new Flow(receivers, count, window, bytes, sender);
            flow = begun;
            if (window > 0) {
                begun.pump();
            }
            return begun;
        });
    }

    private String await(Flow running, boolean isRate) throws InterruptedException {
        try {
            running.done.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return onLoop(() -> isRate ? Long.toString(running.rate()) : running.latencies());
        } catch (TimeoutException | ExecutionException e) {
            return "not all receivers got all messages within " + TIMEOUT_SECONDS + " s";
        }
    }

    /** Sends at fixed intervals, regardless of the messages in flight. */
    private String measureLatency(int count, int millis) throws InterruptedException {
        Flow paced = begin(count, 0, SHORT_BYTES);
        long begin = System.nanoTime();
        for (int i = 1; i <= count; i++) {
            while (!onLoop(paced::sendOne)) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
            long left = begin + TimeUnit.MILLISECONDS.toNanos((long) i * millis) - System.nanoTime();
            if (left > 0) {
                TimeUnit.NANOSECONDS.sleep(left);
            }
        }
        return await(paced, false);
    }
}
