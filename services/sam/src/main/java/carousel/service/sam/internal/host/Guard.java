package carousel.service.sam.internal.host;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls the guard, a small process ({@code guard.sh}) that runs next to each supervised application. The guard sends
 * signals to the application, and terminates it if the node dies. The guard outlives restarts of the application, so
 * its pid is used in the cmap keys {@code resources.process.PID}.
 */
public record Guard(Process process) {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    public long pid() {
        return process.pid();
    }

    /** Sends a signal to the process group of an instance. */
    public void signal(String signal, Process instance) {
        write(signal + " " + instance.pid());
    }

    /** Kills an instance and all its descendants, even if the guard has died. Thread-safe. */
    public void killAll(Process instance) {
        write("all " + instance.pid());
        instance.destroyForcibly();
    }

    /** Passes the guard a newly started application process, which the guard must terminate if the node dies. */
    public void guard(Process instance) {
        write("group " + instance.pid()
                + (instance instanceof ReapedProcess reaped
                        ? " " + reaped.reaper().pid()
                        : ""));
    }

    /** Kills the processes that remain in the process group of an application process that has exited. */
    public void instanceExited(Process instance) {
        write("left " + instance.pid());
    }

    /** Makes the guard terminate the application unless another supervisor takes over within {@code seconds}. */
    public void awaitHandover(int seconds) {
        write("leave " + seconds);
    }

    /** Notifies the guard that another supervisor has taken over. */
    public void confirmHandover() {
        write("stay");
    }

    public void exit() {
        write("end");
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            LOG.debug("The application's guard process has already exited", e);
        }
    }

    private void write(String line) {
        OutputStream commands = process.getOutputStream();
        try {
            commands.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            commands.flush();
        } catch (IOException e) {
            LOG.debug("The guard has exited", e); // the guard's exit is detected separately
        }
    }
}
