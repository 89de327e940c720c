package carousel.console.internal.action;

import carousel.common.log.Futures;
import carousel.console.internal.support.ConsoleException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Keeps the results of actions that can outlast a request, so that a page can poll for them. Thread-safe. */
public final class PendingActions {
    private static final int MAX_ACTIONS = 64;

    public enum State {
        RUNNING,
        DONE,
        FAILED
    }

    /**
     * The state of an action. A page sends it back to get the next one.
     *
     * @param node the node that runs the action
     * @param message why the action has failed; otherwise empty
     */
    public record Progress(int node, String id, State state, String message) {
        public Progress {
            Objects.requireNonNull(id);
        }
    }

    private final Duration maxWait;
    private final Map<String, CompletableFuture<?>> completions = new LinkedHashMap<>();

    /** Sets how long {@link #add} blocks at most. */
    public PendingActions(Duration maxWait) {
        this.maxWait = maxWait;
    }

    /**
     * Adds an action, and waits for it for a limited time. Its id is random, so that none is valid after a restart.
     *
     * @throws ConsoleException if the action fails within that time
     */
    public Progress add(int localId, CompletableFuture<?> completion) {
        String id = UUID.randomUUID().toString();
        synchronized (this) {
            if (completions.size() == MAX_ACTIONS) {
                completions.remove(completions.keySet().iterator().next());
            }
            completions.put(id, completion);
        }
        try {
            completion.get(maxWait.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new ConsoleException(ConsoleException.messageOf(Futures.cause(e)));
        } catch (TimeoutException e) {
            return new Progress(localId, id, State.RUNNING, "");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Progress(localId, id, State.RUNNING, "");
        }
        return new Progress(localId, id, State.DONE, "");
    }

    /** Returns the present state of an action without waiting. Throws {@link ConsoleException} if it is unknown. */
    public synchronized Progress poll(Progress known) {
        CompletableFuture<?> completion = completions.get(known.id());
        if (completion == null) {
            throw ConsoleException.resultUnknown("The node no longer knows this action.");
        }
        return completion
                .handle((result, failure) -> failure == null
                        ? new Progress(known.node(), known.id(), State.DONE, "")
                        : new Progress(
                                known.node(),
                                known.id(),
                                State.FAILED,
                                ConsoleException.messageOf(Futures.cause(failure))))
                .getNow(new Progress(known.node(), known.id(), State.RUNNING, ""));
    }
}
