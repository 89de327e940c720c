package carousel.engine.internal.process;

import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.log.Priority;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Exits the process. After a failure it first logs Corosync's exit message. */
public final class ProcessExit {
    private static final Logger LOG = SubsystemLog.of("MAIN");

    /** Far longer than the services need to stop and the flight data need to be written. */
    private static final long DEADLINE_SECONDS = 15;

    private final @Nullable IntConsumer exit;
    private final Executor atDeadline;
    private volatile boolean hasExited;

    /**
     * Creates an instance.
     *
     * @param exit exits the process with the given status; null if the node must not exit the process
     */
    public ProcessExit(@Nullable IntConsumer exit) {
        this(exit, CompletableFuture.delayedExecutor(DEADLINE_SECONDS, TimeUnit.SECONDS, Runnable::run));
    }

    ProcessExit(@Nullable IntConsumer exit, Executor atDeadline) {
        this.exit = exit;
        this.atDeadline = atDeadline;
    }

    /** Requests a clean shutdown while the node is still running. */
    public void shutDown() {
        if (exit != null) {
            exit.accept(0);
        }
    }

    /** Exits because the node cannot run. Like Corosync, logs the source location of the caller. */
    public void exit(int status) {
        exit(
                status,
                StackWalker.getInstance()
                        .walk(frames -> frames.skip(2) // skips this method and NodeLifecycle
                                .findFirst()
                                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                                .orElse("an unknown place")));
    }

    /** Exits after a deadline, unless {@link #exit} has been called by then. The steps that lead to it may block. */
    public void exitAtDeadline(int status) {
        atDeadline.execute(() -> {
            if (!hasExited) {
                exit(status, "the deadline for stopping the services");
            }
        });
    }

    /** Logs the problems of a rejected configuration and exits. */
    public void exit(ConfigurationException error) {
        error.problems().forEach(ProcessExit::log);
        exit(error.exitStatus(), location(error.problems().get(0)));
    }

    private static void log(ConfigurationProblem problem) {
        Logger log = SubsystemLog.of(problem.subsystem().name());
        switch (problem.subsystem()) {
            case MAIN, SERV -> log.error("{}", problem);
            case QUORUM -> log.error(Priority.CRIT, "{}", problem);
        }
    }

    /** Returns the problem's file and, if known, its line. */
    private static String location(ConfigurationProblem problem) {
        return problem.line() > 0 ? problem.file() + ":" + problem.line() : problem.file();
    }

    private void exit(int status, String location) {
        hasExited = true;
        try {
            LOG.error("Corosync Cluster Engine exiting with status {} at {}.", status, location);
        } finally {
            if (exit != null) {
                exit.accept(status);
            }
        }
    }
}
