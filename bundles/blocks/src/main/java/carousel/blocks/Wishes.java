package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** This member's pending commands. Each is numbered when it is first sent, and is resent until it has been applied. */
final class Wishes {
    /** The maximum number of commands in flight, which is enough to saturate the ring. */
    private static final int SENT_AT_ONCE = 64;

    private static final class Wish {
        final ByteBuffer bytes;
        final CompletableFuture<byte[]> result = new CompletableFuture<>();

        /** The local result, which is valid only if the other members have also applied the command. */
        byte @Nullable [] answer;

        Wish(ByteBuffer bytes) {
            this.bytes = bytes;
        }
    }

    private final Executor answers;
    private final Deque<Wish> waiting = new ArrayDeque<>();
    private final TreeMap<Long, Wish> sent = new TreeMap<>();
    private long last;
    private long lastDone;

    /** @param answers the executor that completes the returned futures */
    Wishes(Executor answers) {
        this.answers = answers;
    }

    int count() {
        return waiting.size() + sent.size();
    }

    CompletableFuture<byte[]> add(ByteBuffer command) {
        Wish wish = new Wish(ByteBuffer.allocate(command.remaining())
                .put(command.duplicate())
                .flip());
        waiting.add(wish);
        return wish.result;
    }

    /**
     * Sends queued commands, up to the limit of commands in flight.
     *
     * @param sender receives each command and its number
     */
    void send(BiConsumer<Long, ByteBuffer> sender) {
        while (sent.size() < SENT_AT_ONCE && !waiting.isEmpty()) {
            Wish wish = waiting.remove();
            sent.put(++last, wish);
            sender.accept(last, wish.bytes);
        }
    }

    /** Resends the commands in flight, whose outcome is unknown after an exchange. Receivers ignore duplicates. */
    void sendAgain(BiConsumer<Long, ByteBuffer> sender) {
        sent.forEach((number, wish) -> sender.accept(number, wish.bytes));
    }

    /** Records the result of applying a command on this member. */
    void applied(long number, byte[] answer) {
        Wish wish = sent.get(number);
        if (wish != null) {
            wish.answer = answer;
        }
    }

    /** Fails a command for which the state machine threw an exception, as it does on all members. */
    void failed(long number, RuntimeException why) {
        Wish wish = sent.remove(number);
        if (wish != null) {
            fail(wish, why);
        }
    }

    /** Completes the commands up to the given number, which the majority has applied. */
    void done(long number) {
        lastDone = Math.max(lastDone, number);
        Map<Long, Wish> applied = sent.headMap(number, true);
        List<Wish> done = List.copyOf(applied.values());
        applied.clear();
        sent.values().forEach(wish -> wish.answer = null); // The majority continued without these commands.
        for (Wish wish : done) {
            byte[] answer = wish.answer;
            if (answer == null) {
                fail(
                        wish,
                        new CorosyncException(
                                CorosyncStatus.INTERRUPT,
                                "The command was applied while this member was cut off: it does not know the answer."));
            } else {
                answers.execute(() -> wish.result.complete(answer));
            }
        }
    }

    /** Returns the number of the last command that the majority applied. */
    long lastDone() {
        return lastDone;
    }

    /** Renumbers the commands in flight, starting at 1. */
    void numberAnew() {
        List<Wish> all = List.copyOf(sent.values());
        sent.clear();
        lastDone = 0;
        last = 0;
        all.forEach(wish -> sent.put(++last, wish));
    }

    private void fail(Wish wish, RuntimeException why) {
        answers.execute(() -> wish.result.completeExceptionally(why));
    }

    /** Fails the commands that have not been sent yet. */
    void refuse(CorosyncException why) {
        waiting.forEach(wish -> fail(wish, why));
        waiting.clear();
    }

    /** Fails all commands, because no more results will arrive. */
    void end(CorosyncException why) {
        refuse(why);
        sent.values().forEach(wish -> fail(wish, why));
        sent.clear();
    }
}
