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
public final class Announcer {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Executor thread;
    private final LongSupplier nanoTime;
    private final Duration patience;
    private volatile String wishedProgram = "";
    private volatile Set<InetAddress> served = Set.of();

    // The thread's.

    private String program = "";
    private final Set<InetAddress> announced = new HashSet<>();
    private boolean isFailing;
    private long triedNanos;

    /**
     * @param thread runs one task after another; what it is given may block
     * @param nanoTime for the pause before another try
     * @param patience how long the program may run
     */
    public Announcer(Executor thread, LongSupplier nanoTime, Duration patience) {
        this.thread = thread;
        this.nanoTime = nanoTime;
        this.patience = patience;
    }

    /** Another program says it from now on; empty for none. */
    void use(String newProgram) {
        if (!newProgram.equals(wishedProgram)) {
            wishedProgram = newProgram;
            execute(this::follow);
        }
    }

    /** This node serves these addresses now. */
    void serve(Set<InetAddress> addresses) {
        if (!addresses.equals(served)) {
            served = Set.copyOf(addresses);
            execute(this::follow);
        }
    }

    /** Tries again what has failed, not too often. */
    void repeat() {
        execute(() -> {
            if (isFailing && nanoTime.getAsLong() - triedNanos >= PAUSE_NANOS) {
                follow();
            }
        });
    }

    /** Withdraws everything; the result says whether there was anything that routers knew of. */
    CompletableFuture<Boolean> end() {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        execute(() -> {
            boolean isKnown = !program.isEmpty() && !announced.isEmpty();
            served = Set.of();
            follow();
            end.complete(isKnown);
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

    private void follow() {
        isFailing = false;
        triedNanos = nanoTime.getAsLong();
        String wished = wishedProgram;
        if (!wished.equals(program)) {
            announced.forEach(address -> tell("withdraw", address)); // by the program that has announced them
            announced.clear();
            program = wished;
        }
        Set<InetAddress> now = served;
        announced.removeIf(address -> !now.contains(address) && tell("withdraw", address));
        for (InetAddress address : now) {
            if (!announced.contains(address) && tell("announce", address)) {
                announced.add(address);
            }
        }
    }

    private boolean tell(String word, InetAddress address) {
        if (program.isEmpty()) {
            return true;
        }
        List<String> command = List.of(program, word, AddressText.of(address));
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
            if (process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                int status = process.exitValue();
                return status == 0 ? "" : "ended with status " + status + "; run it by hand to see why";
            }
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            return "did not end within " + patience.toSeconds() + " s and was killed";
        } catch (IOException e) {
            return "does not run: " + e.getMessage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "was not awaited, because the node ends";
        }
    }
}
