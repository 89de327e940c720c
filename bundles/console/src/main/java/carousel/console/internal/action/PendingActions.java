package carousel.console.internal.action;

import carousel.common.log.Futures;
import carousel.console.internal.support.ConsoleException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Keeps the results of actions that can outlast an HTTP request, so that a page can wait for them. Thread-safe. */
public final class PendingActions {
    private static final int MAX_ACTIONS = 64;

    /** The state of an action. The id identifies it in the next request. */
    public record Progress(String id, boolean done) {}

    private final Duration maxWait;
    private final Map<String, CompletableFuture<Void>> completions = new LinkedHashMap<>();

    /** Sets how long one call of {@link #await} blocks at most. */
    public PendingActions(Duration maxWait) {
        this.maxWait = maxWait;
    }

    /** Returns the id of a new action. Ids are random, so that none is valid after a restart. */
    public synchronized String add(CompletableFuture<Void> completion) {
        if (completions.size() == MAX_ACTIONS) {
            completions.remove(completions.keySet().iterator().next());
        }
        String id = UUID.randomUUID().toString();
        completions.put(id, completion);
        return id;
    }

    /** Waits for an action for a limited time. Throws {@link ConsoleException} if it has failed or is unknown. */
    public Progress await(String id) throws InterruptedException {
        try {
            find(id).get(maxWait.toNanos(), TimeUnit.NANOSECONDS);
            return new Progress(id, true);
        } catch (TimeoutException e) {
            return new Progress(id, false);
        } catch (ExecutionException e) {
            throw new ConsoleException(ConsoleException.messageOf(Futures.cause(e)));
        }
    }

    private synchronized CompletableFuture<Void> find(String id) {
        CompletableFuture<Void> completion = completions.get(id);
        if (completion == null) {
            throw new ConsoleException("The result of this action is no longer known. Check the overview.");
        }
        return completion;
    }
}
