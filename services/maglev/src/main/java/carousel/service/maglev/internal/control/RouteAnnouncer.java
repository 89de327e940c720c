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
 * Runs the administrator's hook, {@code PROGRAM announce|withdraw ADDRESS}, so that routers learn which addresses this
 * node serves. Failed runs are retried. The hook may hang, so it runs on its own thread.
 */
public final class RouteAnnouncer {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Executor thread;
    private final LongSupplier nanoTime;
    private final Duration timeout;
    private volatile String requestedProgram = "";
    private volatile Set<InetAddress> served = Set.of();

    // Confined to the hook thread.

    private String program = "";
    private final Set<InetAddress> announced = new HashSet<>();
    private boolean isFailing;
    private long lastAttemptNanos;

    /**
     * Creates an announcer without a hook.
     *
     * @param thread runs tasks one at a time; the tasks may block
     * @param nanoTime the clock for the retry delay
     * @param timeout the maximum duration of one run of the hook
     */
    public RouteAnnouncer(Executor thread, LongSupplier nanoTime, Duration timeout) {
        this.thread = thread;
        this.nanoTime = nanoTime;
        this.timeout = timeout;
    }

    /** Replaces the hook program. An empty string disables it. */
    void setHook(String newProgram) {
        if (!newProgram.equals(requestedProgram)) {
            requestedProgram = newProgram;
            execute(this::reconcile);
        }
    }

    /** Sets the addresses that this node serves. */
    void setAddresses(Set<InetAddress> addresses) {
        if (!addresses.equals(served)) {
            served = Set.copyOf(addresses);
            execute(this::reconcile);
        }
    }

    /** Retries failed runs, at most once per retry delay. */
    void retryFailed() {
        execute(() -> {
            if (isFailing && nanoTime.getAsLong() - lastAttemptNanos >= RETRY_DELAY_NANOS) {
                reconcile();
            }
        });
    }

    /** Withdraws all addresses. The result is whether any address had been announced. */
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
            announced.forEach(address -> runHook("withdraw", address)); // uses the previous hook program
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
            LOG.error("maglev.hook failed: \"{}\" {}.", String.join(" ", command), problem);
        }
        return problem.isEmpty();
    }

    /** Runs the command. Returns why it failed, or an empty string on success. */
    private String run(List<String> command) {
        try {
            Process process = ChildProcesses.builder(command)
                    .redirectInput(new File("/dev/null"))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                int status = process.exitValue();
                return status == 0 ? "" : "exited with status " + status + ". Run it manually to see its output";
            }
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            return "did not exit within " + timeout.toSeconds() + " s and was killed";
        } catch (IOException e) {
            return "could not be started: " + e.getMessage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "was interrupted, because the node is stopping";
        }
    }
}
