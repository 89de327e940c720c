package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.fixture.Await;
import carousel.itests.links.KnetMessages.Received;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** A continuous stream of messages from one host of a pair, and the messages that have arrived so far. */
final class KnetFlow {
    private static final int INTERVAL_MICROS = 1000;

    /**
     * Below the minimum MTU without encryption, which applies for a moment after a link change. Both implementations
     * discard a fragmented message if another link is read far ahead of it, as happens with round robin on a busy
     * machine.
     */
    private static final int BYTES = 400;

    private static final int CHECKED_MESSAGES = 100;

    private final Supplier<Long> position;
    private final Supplier<List<Received>> take;
    private final Runnable stop;
    private final List<Long> arrived = new ArrayList<>();
    private final Set<Long> numbers = new HashSet<>();
    private final String name;

    private KnetFlow(String name, Supplier<Long> position, Supplier<List<Received>> take, Runnable stop) {
        this.name = name;
        this.position = position;
        this.take = take;
        this.stop = stop;
    }

    /** Starts a stream from Carousel to libknet, with one message per millisecond. */
    static KnetFlow ofOurs(KnetPair pair) {
        pair.ours.startFlow(0, INTERVAL_MICROS, BYTES, 0);
        return new KnetFlow("our", pair.ours::flowPosition, pair.libknet::take, pair.ours::stopFlow);
    }

    /** Starts a stream from libknet to Carousel. */
    static KnetFlow ofLibknet(KnetPair pair) {
        pair.libknet.command("flow 0 " + INTERVAL_MICROS + " " + BYTES + " 0");
        return new KnetFlow(
                "libknet's",
                () -> Long.parseLong(pair.libknet.command("flow position")),
                pair.ours::take,
                () -> pair.libknet.command("flow stop"));
    }

    /** Checks that all of the next messages arrive. */
    void checkNothingIsLostFromNowOn(boolean inOrder) throws InterruptedException {
        long from = position.get();
        checkComplete(from, from + CHECKED_MESSAGES, inOrder);
    }

    /** Stops the stream, waits for the remaining messages, and checks that none is lost from the given number on. */
    void end(long completeFrom) throws InterruptedException {
        stop.run();
        checkComplete(completeFrom, position.get(), false);
    }

    long position() {
        return position.get();
    }

    private void takeMore() {
        for (Received one : take.get()) {
            numbers.add(one.index());
            arrived.add(one.index());
        }
    }

    /** A busy receiver reads one link far ahead of another, so only the timeout shows that a message is lost. */
    private void checkComplete(long from, long to, boolean inOrder) throws InterruptedException {
        Await.untilAsserted(name + " messages " + from + " to " + to + " have arrived", () -> {
            takeMore();
            assertEquals(List.of(), missing(from, to), "lost");
        });
        assertEquals(numbers.size(), arrived.size(), "some of " + name + " messages were delivered twice");
        if (inOrder) {
            List<Long> part = arrived.stream()
                    .filter(number -> number >= from && number < to)
                    .toList();
            if (!part.equals(part.stream().sorted().toList())) {
                throw new AssertionError(name + " messages came out of order: " + part);
            }
        }
    }

    private List<Long> missing(long from, long to) {
        List<Long> missing = new ArrayList<>();
        for (long number = from; number < to; number++) {
            if (!numbers.contains(number)) {
                missing.add(number);
            }
        }
        return missing;
    }
}
