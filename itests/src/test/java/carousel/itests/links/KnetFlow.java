package carousel.itests.links;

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
    private static final int BYTES = 700;
    /** The newest messages may still be in flight on a different link. */
    private static final int MAX_IN_FLIGHT = 100;

    private static final int QUIET_TURNS = 20;

    private final Supplier<Long> position;
    private final Supplier<List<Received>> take;
    private final Runnable stop;
    private final List<Long> arrived = new ArrayList<>();
    private final Set<Long> numbers = new HashSet<>();
    private final String name;
    private long newest = -1;
    /** The number of polls that found no new message. */
    private int quietTurns;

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

    /** Waits until new messages have been arriving for a while, and checks that none of them is lost. */
    void checkNothingIsLostFromNowOn(boolean inOrder) throws InterruptedException {
        long from = position.get();
        long to = from + MAX_IN_FLIGHT;
        awaitNewest(to + MAX_IN_FLIGHT);
        checkComplete(from, to, inOrder);
    }

    /** Stops the stream, waits for the remaining messages, and checks that none is lost from the given number on. */
    void end(long completeFrom) throws InterruptedException {
        stop.run();
        long end = position.get();
        Await.until("end of " + name + " messages", KnetPair.TIMEOUT, () -> {
            takeMore();
            return missing(completeFrom, end).isEmpty() || ++quietTurns > QUIET_TURNS;
        });
        checkComplete(completeFrom, end, false);
    }

    long position() {
        return position.get();
    }

    private void awaitNewest(long number) throws InterruptedException {
        Await.until(name + " message " + number, KnetPair.TIMEOUT, () -> {
            takeMore();
            return newest >= number;
        });
    }

    /** Collects the received messages and checks that there is no duplicate. */
    private void takeMore() {
        for (Received one : take.get()) {
            if (!numbers.add(one.index())) {
                throw new IllegalStateException(name + " message " + one.index() + " was delivered twice");
            }
            arrived.add(one.index());
            quietTurns = 0;
            newest = Math.max(newest, one.index());
        }
    }

    private void checkComplete(long from, long to, boolean inOrder) {
        List<Long> missing = missing(from, to);
        if (!missing.isEmpty()) {
            throw new AssertionError(name + " messages " + missing + " are lost");
        }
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
