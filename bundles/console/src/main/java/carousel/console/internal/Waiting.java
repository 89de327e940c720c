package carousel.console.internal;

import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocking calls and threads for the console. Console threads wait for the node; the node never waits for them. */
final class Waiting {
    private static final long LOCAL_SECONDS = 10;

    private Waiting() {}

    /** Waits for the result of a local service. Throws {@link Refusal} on failure or timeout. */
    static <T> T result(Future<T> coming) {
        return result(coming, LOCAL_SECONDS, "The node");
    }

    static <T> T result(Future<T> coming, long seconds, String who) {
        try {
            return coming.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new Refusal(Refusal.sentence(Objects.requireNonNullElse(e.getCause(), e)));
        } catch (TimeoutException e) {
            throw new Refusal(who + " has not answered within " + seconds + " s; it may still do what it was asked.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Refusal("Interrupted.");
        }
    }

    static ThreadFactory threads(String name) {
        return task -> {
            Thread thread = new Thread(task, "carousel-console-" + name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
