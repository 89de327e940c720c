package carousel.service.sam.internal;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Keeps a guard process running for as long as an application needs one. Use only on the supervisor's loop. */
final class GuardPost {
    /** How long an application keeps running without a supervisor. */
    private static final int SUCCESSION_SECONDS = 30;

    private final String name;
    private final Surroundings surroundings;
    private final Runnable lost;
    private @Nullable Guard guard;
    private @Nullable CompletableFuture<Process> end;

    /**
     * Creates a post without starting a guard.
     *
     * @param name the application's name
     * @param lost called if the guard exits unexpectedly; without a guard the application could outlive the node
     */
    GuardPost(String name, Surroundings surroundings, Runnable lost) {
        this.name = name;
        this.surroundings = surroundings;
        this.lost = lost;
    }

    /** Returns the guard's pid, or 0 if there is no guard. */
    long pid() {
        Guard present = guard;
        return present == null ? 0 : present.pid();
    }

    /** Returns the guard, starting one if necessary. */
    Guard call() throws IOException {
        Guard present = guard;
        return present == null ? watch(surroundings.host().startGuard(name)) : present;
    }

    /** Takes over the guard of the previous supervisor. */
    Guard resume(Process process) {
        Guard present = watch(process);
        present.stay();
        return present;
    }

    private Guard watch(Process process) {
        Guard watched = new Guard(process);
        guard = watched;
        CompletableFuture<Process> exit = process.onExit();
        end = exit;
        var unused = exit.thenAccept(ended -> surroundings.onLoop(() -> ended(watched)));
        return watched;
    }

    private void ended(Guard ended) {
        if (ended.equals(guard)) {
            guard = null;
            lost.run();
        }
    }

    /** Notifies the guard that an instance has exited. */
    void left(Process instance) {
        Guard present = guard;
        if (present != null) {
            present.left(instance);
        }
    }

    /** Stops the guard after all processes of the application have exited. */
    void dismiss() {
        Guard present = guard;
        if (present != null) {
            forget();
            present.end();
        }
    }

    /** Releases the guard for the next supervisor. Returns its process, or null if there is no guard. */
    @Nullable
    Process leave() {
        Guard present = guard;
        if (present == null) {
            return null;
        }
        forget();
        present.leave(SUCCESSION_SECONDS);
        return present.process();
    }

    /** Drops the exit callback, so that the process holds no reference to this bundle. */
    private void forget() {
        guard = null;
        CompletableFuture<Process> exit = end;
        end = null;
        if (exit != null) {
            exit.cancel(false);
        }
    }
}
