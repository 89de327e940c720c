package carousel.service.sam.internal.application;

import carousel.api.sam.Application;
import carousel.service.sam.internal.host.ProcessHost;
import carousel.service.sam.internal.host.ReapedProcess;
import carousel.service.sam.internal.singleton.lease.Permit;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the process for the next start of an application. With {@code spare: yes}, that process is started in
 * advance and begins its work when it reads a line from standard input. Use only on the supervisor's event loop.
 */
final class SpareProcess {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Application settings;
    private final ProcessHost host;
    private @Nullable Process waiting;

    SpareProcess(Application settings, ProcessHost host) {
        this.settings = settings;
        this.host = host;
    }

    /** Returns the pid of the waiting spare, or 0. */
    long pid() {
        return waiting == null || hasExited(waiting) ? 0 : waiting.pid();
    }

    /** A subreaper outlives its main process while descendants remain. They are killed like an instance's leftovers. */
    private static boolean hasExited(Process process) {
        return !process.isAlive() || (process instanceof ReapedProcess reaped && reaped.hasMainExited());
    }

    /** Starts the spare process unless it is running. */
    void prepare(int number, long guardId) {
        Process process = waiting;
        if (process != null && process.isAlive()) {
            return;
        }
        try {
            waiting = host.start(settings, number, guardId, null);
        } catch (IOException e) {
            waiting = null;
            LOG.warn("Cannot start the spare process of application {}: {}.", settings.name(), e.getMessage());
        }
    }

    /** Starts the application's next instance, using the pre-started spare process if there is one. */
    Process startInstance(int number, long guardId, @Nullable Permit permit) throws IOException {
        Process process = waiting;
        waiting = null;
        host.beginOutput(settings.name());
        if (process == null || hasExited(process)) {
            process = host.start(settings, number, guardId, permit);
        }
        if (settings.hasSpare()) {
            sendStartSignal(process);
        }
        return process;
    }

    private static void sendStartSignal(Process process) {
        try (OutputStream input = process.getOutputStream()) {
            input.write('\n');
            input.flush();
        } catch (IOException e) {
            // The supervisor handles the exit when the process's exit callback runs.
            LOG.debug("The spare process exited before it received the start signal", e);
        }
    }

    void kill() {
        Process process = waiting;
        waiting = null;
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
