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
final class PendingCommands {
    /** The maximum number of commands in flight, which is enough to saturate the ring. */
    private static final int MAX_IN_FLIGHT = 64;

    private static final class PendingCommand {
        final ByteBuffer bytes;
        final CompletableFuture<byte[]> result = new CompletableFuture<>();

        /** The result of applying the command locally. It is valid only if the other members also applied it. */
        byte @Nullable [] response;

        PendingCommand(ByteBuffer bytes) {
            this.bytes = bytes;
        }
    }

    private final Executor completionExecutor;
    private final Deque<PendingCommand> waiting = new ArrayDeque<>();
    private final TreeMap<Long, PendingCommand> sent = new TreeMap<>();
    private long lastNumber;
    private long lastCompleted;

    PendingCommands(Executor completionExecutor) {
        this.completionExecutor = completionExecutor;
    }

    int count() {
        return waiting.size() + sent.size();
    }

    CompletableFuture<byte[]> add(ByteBuffer command) {
        PendingCommand pending = new PendingCommand(ByteBuffer.allocate(command.remaining())
                .put(command.duplicate())
                .flip());
        waiting.add(pending);
        return pending.result;
    }

    /**
     * Sends queued commands, up to the limit of commands in flight.
     *
     * @param sender receives each command and its number
     */
    void send(BiConsumer<Long, ByteBuffer> sender) {
        while (sent.size() < MAX_IN_FLIGHT && !waiting.isEmpty()) {
            PendingCommand pending = waiting.remove();
            sent.put(++lastNumber, pending);
            sender.accept(lastNumber, pending.bytes);
        }
    }

    /**
     * Resends the commands in flight, because after the members have exchanged their state it is unknown whether these
     * commands were applied. Receivers skip duplicates.
     */
    void resend(BiConsumer<Long, ByteBuffer> sender) {
        sent.forEach((number, pending) -> sender.accept(number, pending.bytes));
    }

    /** Records the result of applying a command on this member. */
    void applied(long number, byte[] response) {
        PendingCommand pending = sent.get(number);
        if (pending != null) {
            pending.response = response;
        }
    }

    /**
     * Fails a command for which the state machine threw an exception. The command fails on every member, because the
     * state machine is deterministic.
     */
    void failed(long number, RuntimeException failure) {
        PendingCommand pending = sent.remove(number);
        if (pending != null) {
            fail(pending, failure);
        }
    }

    /** Completes the commands up to the given number, which the majority has applied. */
    void completeUpTo(long number) {
        lastCompleted = Math.max(lastCompleted, number);
        Map<Long, PendingCommand> applied = sent.headMap(number, true);
        List<PendingCommand> done = List.copyOf(applied.values());
        applied.clear();
        // The majority has not applied the remaining commands, so discard their local results.
        sent.values().forEach(pending -> pending.response = null);
        for (PendingCommand pending : done) {
            byte[] response = pending.response;
            if (response == null) {
                fail(
                        pending,
                        new CorosyncException(
                                CorosyncStatus.INTERRUPT,
                                "The other members applied the command while this member was cut off from them,"
                                        + " so its result is unknown here. "
                                        + "Do not retry it."));
            } else {
                completionExecutor.execute(() -> pending.result.complete(response));
            }
        }
    }

    /** Returns the number of the last command that the majority applied. */
    long lastCompleted() {
        return lastCompleted;
    }

    /** Renumbers the commands in flight, starting at 1. */
    void renumber() {
        List<PendingCommand> all = List.copyOf(sent.values());
        sent.clear();
        lastCompleted = 0;
        lastNumber = 0;
        all.forEach(pending -> sent.put(++lastNumber, pending));
    }

    private void fail(PendingCommand pending, RuntimeException failure) {
        completionExecutor.execute(() -> pending.result.completeExceptionally(failure));
    }

    /** Fails the commands that have not been sent yet. */
    void failUnsent(CorosyncException failure) {
        waiting.forEach(pending -> fail(pending, failure));
        waiting.clear();
    }

    /** Fails all commands, because no more results will arrive. */
    void failAll(CorosyncException failure) {
        failUnsent(failure);
        sent.values().forEach(pending -> fail(pending, failure));
        sent.clear();
    }
}
