package carousel.service.sam.internal.host;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls the small process ({@code guard.sh}) that runs next to each application. The guard sends signals and
 * terminates the application if the node dies. Its pid names the keys {@code resources.process.PID} across restarts.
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

    /** Makes the guard responsible for a new instance. */
    public void guard(Process instance) {
        write("group " + instance.pid());
    }

    /** Kills the processes that remain in the group of an instance that has exited. */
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

    /** Makes the guard exit. */
    public void exit() {
        write("end");
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            LOG.debug("The guard has already exited", e);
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
