package carousel.engine.internal.process;

import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.log.Priority;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exits the process. After a failure it first logs Corosync's exit message. */
public final class ProcessExit {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private final @Nullable IntConsumer exit;

    /**
     * Creates an instance.
     *
     * @param exit exits the process with the given status; null if the node must not exit the process
     */
    public ProcessExit(@Nullable IntConsumer exit) {
        this.exit = exit;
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

    /** Logs the problems of a rejected configuration and exits. */
    public void exit(ConfigurationException error) {
        error.problems().forEach(ProcessExit::log);
        exit(error.exitStatus(), location(error.problems().get(0)));
    }

    private static void log(ConfigurationProblem problem) {
        Logger log = LoggerFactory.getLogger(problem.subsystem().name());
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
        LOG.error("Corosync Cluster Engine exiting with status {} at {}.", status, location);
        if (exit != null) {
            exit.accept(status);
        }
    }
}
