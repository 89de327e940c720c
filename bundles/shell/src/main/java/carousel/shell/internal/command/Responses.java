package carousel.shell.internal.command;

import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Waits for the node's responses, with a timeout. */
public final class Responses {
    /** The default timeout of a command. */
    public static final int TIMEOUT_SECONDS = 10;

    /** The timeout of a reload, which includes DNS lookups. */
    public static final int RELOAD_TIMEOUT_SECONDS = 60;

    /** The error message for a query that exceeds the default timeout. */
    public static final String NO_RESPONSE = "The node did not respond within " + TIMEOUT_SECONDS + " seconds.";

    private Responses() {}

    /** Returns the node's status. Fails if no node is running or it does not respond in time. */
    public static NodeStatus status(@Nullable Node node) throws CommandFailure, InterruptedException {
        return await(running(node).status(), NO_RESPONSE);
    }

    /** Returns the node, or fails if none is running. */
    public static Node running(@Nullable Node node) throws CommandFailure {
        if (node == null) {
            throw new CommandFailure("No node is running in this framework.");
        }
        return node;
    }

    /** Waits for a future with the default timeout. A failure or timeout is thrown as a command failure. */
    public static <T> T await(CompletableFuture<T> future, String timeoutMessage)
            throws CommandFailure, InterruptedException {
        return await(future, TIMEOUT_SECONDS, timeoutMessage);
    }

    /** Waits for a future. A failure or timeout is thrown as a command failure. */
    public static <T> T await(CompletableFuture<T> future, int timeoutSeconds, String timeoutMessage)
            throws CommandFailure, InterruptedException {
        try {
            return future.get(timeoutSeconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new CommandFailure(timeoutMessage);
        } catch (ExecutionException e) {
            throw new CommandFailure(Messages.of(e.getCause() == null ? e : e.getCause()));
        }
    }
}
