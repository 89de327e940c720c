package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The supervisor's access to processes and their output. Use only on the supervisor's event loop. Error reasons have no
 * final period.
 */
public interface Host {
    /** Returns why the application cannot be started on this host, or null if it can. */
    @Nullable
    String problem(Application application);

    /**
     * Starts an instance in its own process group. If the application has a spare, the instance waits for a line on its
     * standard input.
     *
     * @param guardId the pid of the guard, which terminates any processes that the instance starts
     * @throws IOException with the reason if the instance cannot be started
     */
    Process start(Application application, int instance, long guardId) throws IOException;

    /** Starts the application's guard process, which kills it if the node dies and is controlled by {@link Guard}. */
    Process startGuard(String name) throws IOException;

    /** Marks the position in the application's output at which a new instance begins. */
    void beginOutput(String name);

    /**
     * Kills the processes that an application has left outside its process group.
     *
     * @param spareId the pid of the spare, which is not killed; 0 for none
     * @return the number of processes killed
     */
    int killLeftovers(String name, long spareId);

    /**
     * Kills processes left by an earlier node that was killed together with its guards, except those of the named
     * applications.
     */
    void killOrphans(Set<String> names);

    /** Limits the size of the application's output file. */
    void trimOutput(String name);

    /** Returns the last lines of output of the latest instance. */
    List<String> lastLines(String name);
}
