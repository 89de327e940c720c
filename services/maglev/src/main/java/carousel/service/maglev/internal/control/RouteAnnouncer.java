package carousel.service.maglev.internal.control;

import carousel.api.config.AddressText;
import carousel.api.process.ChildProcesses;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a program of the administrator tell routers which addresses this node serves: {@code PROGRAM announce|withdraw ADDRESS}. What fails is tried again.
 * The program may hang, so it has a thread of its own.
 */
public final class RouteAnnouncer {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Executor thread;
    private final LongSupplier nanoTime;
    private final Duration timeout;
    private volatile String requestedProgram = "";
    private volatile Set<InetAddress> served = Set.of();

    // The thread's.

    private String program = "";
    private final Set<InetAddress> announced = new HashSet<>();
    private boolean isFailing;
    private long lastAttemptNanos;

    /**
     * @param thread runs one task after another; what it is given may block
     * @param nanoTime for the pause before another try
     * @param timeout how long the program may run
     */
    public RouteAnnouncer(Executor thread, LongSupplier nanoTime, Duration timeout) {
        this.thread = thread;
        this.nanoTime = nanoTime;
        this.timeout = timeout;
    }

    /** Another program says it from now on; empty for none. */
    void setHook(String newProgram) {
        if (!newProgram.equals(requestedProgram)) {
            requestedProgram = newProgram;
            execute(this::reconcile);
        }
    }

    /** This node serves these addresses now. */
    void setAddresses(Set<InetAddress> addresses) {
        if (!addresses.equals(served)) {
            served = Set.copyOf(addresses);
            execute(this::reconcile);
        }
    }

    /** Tries again what has failed, not too often. */
    void retryFailed() {
        execute(() -> {
            if (isFailing && nanoTime.getAsLong() - lastAttemptNanos >= RETRY_DELAY_NANOS) {
                reconcile();
            }
        });
    }

    /** Withdraws everything; the result says whether there was anything that routers knew of. */
    CompletableFuture<Boolean> withdrawAll() {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        execute(() -> {
            boolean wasAnnounced = !program.isEmpty() && !announced.isEmpty();
            served = Set.of();
            reconcile();
            end.complete(wasAnnounced);
        });
        return end;
    }

    private void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("The service has stopped", e);
        }
    }

    private void reconcile() {
        isFailing = false;
        lastAttemptNanos = nanoTime.getAsLong();
        String requested = requestedProgram;
        if (!requested.equals(program)) {
            announced.forEach(address -> runHook("withdraw", address)); // by the program that has announced them
            announced.clear();
            program = requested;
        }
        Set<InetAddress> now = served;
        announced.removeIf(address -> !now.contains(address) && runHook("withdraw", address));
        for (InetAddress address : now) {
            if (!announced.contains(address) && runHook("announce", address)) {
                announced.add(address);
            }
        }
    }

    private boolean runHook(String action, InetAddress address) {
        if (program.isEmpty()) {
            return true;
        }
        List<String> command = List.of(program, action, AddressText.of(address));
        String problem = run(command);
        if (!problem.isEmpty()) {
            isFailing = true;
            LOG.error("maglev.hook: \"{}\" {}.", String.join(" ", command), problem);
        }
        return problem.isEmpty();
    }

    /** Why the command has failed; empty when it has not. */
    private String run(List<String> command) {
        try {
            Process process = ChildProcesses.builder(command)
                    .redirectInput(new File("/dev/null"))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                int status = process.exitValue();
                return status == 0 ? "" : "ended with status " + status + "; run it by hand to see why";
            }
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            return "did not end within " + timeout.toSeconds() + " s and was killed";
        } catch (IOException e) {
            return "does not run: " + e.getMessage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "was not awaited, because the node ends";
        }
    }
}
