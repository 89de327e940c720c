package carousel.service.sam.internal.host;

import carousel.api.process.ThreadPools;
import carousel.api.sam.Application;
import carousel.api.sam.Health;
import carousel.common.process.Program;
import carousel.service.sam.internal.application.probe.HealthProbes;
import carousel.service.sam.internal.application.probe.HttpCheck;
import carousel.service.sam.internal.stop.StopTimeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs command and HTTP health checks, each on a thread that blocks until the result is available. */
public final class LocalProbes implements HealthProbes, AutoCloseable {
    private final LocalHost host;
    private final ExecutorService threads = ThreadPools.cached("carousel-sam-probe");

    /** The number of tasks that have no thread yet. */
    private final AtomicInteger waiting = new AtomicInteger();

    public LocalProbes(LocalHost host) {
        this.host = host;
    }

    @Override
    public CompletableFuture<String> check(Application application, long guardId) {
        return call(() -> {
            if (!application.unit().isEmpty() && !host.areUnitsReady(application, guardId)) {
                return UNITS_STARTING;
            }
            String failure = failure(application, guardId);
            if (!failure.isEmpty()
                    && !application.unit().isEmpty()
                    && Systemd.isStoppingOnRequest(application.units(), StopTimeouts.plannedMillis(application))) {
                // As a failure, the result would make the node kill a unit that saves its data for a package's upgrade.
                throw new IOException("systemd is stopping its unit for a restart, a stop or a shutdown");
            }
            return failure;
        });
    }

    private String failure(Application application, long guardId) throws IOException, InterruptedException {
        if (application.health() instanceof Health.Command command) {
            return commandFailure(application, command.commandLine(), guardId);
        }
        return application.health() instanceof Health.Address address
                ? HttpCheck.run(address.uri(), (int) application.intervalMillis())
                : "";
    }

    @Override
    public CompletableFuture<String> hostProblem(Application application) {
        return call(() -> Objects.toString(host.problem(application), ""));
    }

    @Override
    public CompletableFuture<String> takeoverProblem(Application application) {
        return call(() -> Objects.toString(host.takeoverProblem(application), ""));
    }

    @Override
    public boolean isWaitingForThread() {
        return waiting.get() > 0;
    }

    private <T> CompletableFuture<T> call(Callable<T> task) {
        waiting.incrementAndGet();
        try {
            return CompletableFuture.supplyAsync(() -> result(task), threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e); // the supervisor is stopping
        }
    }

    private <T> T result(Callable<T> task) {
        waiting.decrementAndGet();
        try {
            return task.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    private String commandFailure(Application application, List<String> command, long guardId)
            throws IOException, InterruptedException {
        Program.Verdict verdict = Program.of(host.checkCommand(application, command, guardId))
                .discardOutput()
                .check(Duration.ofMillis(application.intervalMillis()));
        if (verdict.outcome() == Program.Outcome.NOT_RUN) {
            String problem = host.programProblem(application, command.get(0));
            throw new IOException(problem == null ? "it " + verdict.reason() : problem);
        }
        if (verdict.outcome() == Program.Outcome.FAILED && host.switchesUser(application)) {
            // setpriv exits with status 1 if the user is unknown at the moment. This lookup then throws.
            host.lookUpAccount(application);
        }
        return verdict.outcome() == Program.Outcome.PASSED ? "" : "the command " + verdict.reason();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
