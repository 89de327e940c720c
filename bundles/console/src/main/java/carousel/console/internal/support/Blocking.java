package carousel.console.internal.support;

import carousel.common.log.Futures;
import java.time.Duration;
import java.util.concurrent.Future;

/** Blocking calls and threads for the console. Console threads wait for the node; the node never waits for them. */
public final class Blocking {
    private static final long LOCAL_TIMEOUT_SECONDS = 10;

    private Blocking() {}

    /** Waits for the result of a local service. Throws {@link ConsoleException} on failure or timeout. */
    public static <T> T result(Future<T> future) {
        return result(future, LOCAL_TIMEOUT_SECONDS, "The node");
    }

    public static <T> T result(Future<T> future, long timeoutSeconds, String responder) {
        return Futures.await(
                future,
                Duration.ofSeconds(timeoutSeconds),
                cause -> new ConsoleException(ConsoleException.messageOf(cause)),
                () -> new ConsoleException(responder + " did not respond within " + timeoutSeconds + " s."),
                interrupt -> new ConsoleException("Interrupted."));
    }
}
