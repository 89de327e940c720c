package carousel.shell.internal.interpreter;

import carousel.shell.internal.command.Results;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Process;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one statement as stages of their pipelines. It keeps the first failure, and stops a stage whose
 * output has no reader any more, as SIGPIPE does. Thread-safe.
 */
final class Pipelines {
    /** The commands that may print forever. Others always finish, so that "deploy FILE | head" is not rolled back. */
    private static final Set<String> STREAMING =
            Set.of("log:tail", "watch", "cpg", "cmapctl", "quorumtool", "grep", "cat");

    private static final int MAX_INTERRUPTS = 100;
    private static final long INTERRUPT_INTERVAL_MILLIS = 100;

    private final Map<Process, Thread> stoppable = new HashMap<>();
    private final Set<Process> unread = new HashSet<>();
    private @Nullable Exception failure;

    /** Returns the first failure of a command that was not the last of its pipeline. */
    synchronized Optional<Exception> failure() {
        return Optional.ofNullable(failure);
    }

    /** Runs a command on the current stage. Writes its result if the output is a pipe or a file. */
    @Nullable
    Object run(CommandSession session, String name, Callable<@Nullable Object> command) throws Exception {
        Process stage = Process.Utils.current();
        List<Process> stages = stage.job().processes();
        int index = stages.indexOf(stage);
        boolean isLast = index == stages.size() - 1;
        try {
            if (STREAMING.contains(CommandResolver.withoutOwnScope(name))) {
                allowStop(stage);
            }
            Object result = command.call();
            // The caller of a closure or of "(COMMAND)" needs the value itself.
            if (isLast && (stage.isTty(1) || stage.job().parent() != null)) {
                return result;
            }
            allowStop(stage);
            Results.print(session, result, ToolOutput.ofCommand());
            if (isLast && stage.out().checkError()) {
                throw new CommandFailure(name + ": cannot write the output");
            }
            return null;
        } catch (Exception e) {
            if (isLast) {
                throw e;
            }
            failed(stage, e);
            return null;
        } finally {
            finished(stage, stages.subList(0, index));
        }
    }

    private synchronized void allowStop(Process stage) {
        stoppable.put(stage, Thread.currentThread());
        if (unread.contains(stage)) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void failed(Process stage, Exception cause) {
        boolean wasStopped = unread.contains(stage) && cause instanceof InterruptedException;
        if (failure == null && !wasStopped) {
            failure = cause;
        }
    }

    private synchronized void finished(Process stage, List<Process> earlier) throws InterruptedException {
        stoppable.remove(stage);
        notifyAll();
        Thread.interrupted(); // A pending interrupt would close the session's streams at the next write.
        unread.addAll(earlier);
        // A write to a full pipe swallows an interrupt, so one is not enough.
        for (int i = 0; i < MAX_INTERRUPTS && earlier.stream().anyMatch(stoppable::containsKey); i++) {
            earlier.stream().map(stoppable::get).filter(Objects::nonNull).forEach(Thread::interrupt);
            wait(INTERRUPT_INTERVAL_MILLIS);
        }
    }
}
