package carousel.shell.internal.command;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.ApplicationStops;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.common.log.Futures;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waits for the node's responses, with a timeout. */
public final class Responses {
    public static final int TIMEOUT_SECONDS = 10;

    /** The timeout of a reload, which includes DNS lookups. */
    public static final int RELOAD_TIMEOUT_SECONDS = 60;

    /** The error message for a query that exceeds the default timeout. */
    public static final String NO_RESPONSE = "The node did not respond within " + TIMEOUT_SECONDS + " seconds.";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private Responses() {}

    /** Returns the node's status. Fails if no node is running or it does not respond in time. */
    public static NodeStatus status(@Nullable Node node) throws CommandFailure, InterruptedException {
        return await(running(node).status(), NO_RESPONSE);
    }

    /** Returns the node or one of its services, or fails if no node is running. */
    public static <S> S running(@Nullable S service) throws CommandFailure {
        if (service == null) {
            throw new CommandFailure("No node is running in this framework.");
        }
        return service;
    }

    /** Waits for a future with the default timeout. A failure or timeout is thrown as a command failure. */
    public static <T> T await(CompletableFuture<T> future, String timeoutMessage)
            throws CommandFailure, InterruptedException {
        return await(future, TIMEOUT_SECONDS, timeoutMessage);
    }

    /** Waits for a future. A failure or timeout is thrown as a command failure. */
    public static <T> T await(CompletableFuture<T> future, int timeoutSeconds, String timeoutMessage)
            throws CommandFailure, InterruptedException {
        return await(future, timeoutSeconds, timeoutMessage, FailureMessages::of);
    }

    /** Waits for a future. If the node rejects the request, {@code rejectionMessage} words the command failure. */
    public static <T> T await(
            CompletableFuture<T> future,
            int timeoutSeconds,
            String timeoutMessage,
            Function<CorosyncException, String> rejectionMessage)
            throws CommandFailure, InterruptedException {
        return Futures.await(
                future,
                Duration.ofSeconds(timeoutSeconds),
                cause -> new CommandFailure(
                        cause instanceof CorosyncException rejected
                                ? rejectionMessage.apply(rejected)
                                : FailureMessages.of(cause)),
                () -> new CommandFailure(timeoutMessage));
    }

    /** Repeats a query until its result shows that a request has taken effect, and fails after the timeout. */
    public static <T> void awaitEffect(
            Supplier<CompletableFuture<T>> query, Predicate<T> isDone, int timeoutSeconds, String timeoutMessage)
            throws CommandFailure, InterruptedException {
        long deadlineNanos =
                System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        while (!isDone.test(await(query.get(), NO_RESPONSE))) {
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw new CommandFailure(timeoutMessage);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Waits for data that a command can do without. Returns nothing on a failure or timeout. */
    public static <T> Optional<T> optional(CompletableFuture<T> future, int timeoutSeconds)
            throws InterruptedException {
        return Futures.tryAwait(future, Duration.ofSeconds(timeoutSeconds));
    }

    /** Appends a line to a command's output for each result of an {@link ApplicationStops.Watch}. */
    public static String withWarnings(String output, List<Problem> problems) {
        StringBuilder text = new StringBuilder(output);
        problems.forEach(problem -> text.append('\n').append(Printable.of(ApplicationStops.Watch.warning(problem))));
        return text.toString();
    }

    /** Returns Corosync's name for the reason of a rejection, such as {@code CS_ERR_ACCESS}. */
    public static String errorName(CorosyncException rejected) {
        return "CS_ERR_" + rejected.status().name();
    }

    /** Returns the name of the error, followed by the node's explanation if the request exceeded a limit. */
    public static String errorNameAndLimit(CorosyncException rejected) {
        return errorName(rejected)
                + (rejected.status() == CorosyncStatus.TOO_BIG ? "\n" + FailureMessages.of(rejected) : "");
    }

    /**
     * Ends a command whose client has gone or pressed Ctrl-C. Call it in a long loop, because neither a write nor a wait
     * for a completed future notices an interrupt.
     */
    public static void stopIfInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** Prints on standard error what the applications are waiting for, until the result is closed. */
    public static ApplicationStops.Progress showProgress(@Nullable ApplicationStops stops) {
        ToolOutput terminal = ToolOutput.ofCommand();
        return stops == null
                ? ApplicationStops.Progress.NONE
                : stops.showProgress(line -> terminal.error(Printable.of(line)));
    }
}
