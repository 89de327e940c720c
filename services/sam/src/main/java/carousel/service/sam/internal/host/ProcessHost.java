package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import carousel.service.sam.internal.singleton.lease.Permit;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets the supervisor start and kill processes and read their output. Use only on the supervisor's event loop. The
 * error texts of these methods do not end with a period.
 */
public interface ProcessHost {
    /** Returns why the application cannot be started on this host, or null if it can. */
    @Nullable
    String problem(Application application);

    /**
     * Starts an application in its own process group. If the application is configured with {@code spare: yes}, the new
     * process waits for a line on its standard input before it begins its work.
     *
     * @param guardId the pid of the application's guard process, which also terminates any child processes
     * @param permit the right to run a singleton; null for other applications
     * @throws IOException with the reason if the application cannot be started
     */
    Process start(Application application, int instance, long guardId, @Nullable Permit permit) throws IOException;

    /** Starts a guard process, which kills the application if the node dies. {@link Guard} controls that process. */
    Process startGuard(Application application) throws IOException;

    /** Returns the control of the applications' systemd units. */
    Units units();

    /** Marks the position in the application's output file at which the output of its next run begins. */
    void beginOutput(String name);

    /** Examines an instance whose main process has exited. Call it before {@link #killLeftovers}, and only once if it
     * has a subreaper. */
    ExitReport inspect(String name, long guardId, int instance, Process process);

    /** Returns whether {@link #killLeftovers} would find a process that has kept the application's environment. */
    boolean hasLeftovers(String name, long spareId);

    /**
     * Sends SIGKILL to the remaining processes of an application, without waiting for their exit.
     *
     * @param spareId the pid of the spare, which is not killed; 0 for none
     * @return the number of processes that still existed
     */
    int killLeftovers(String name, long spareId);

    /**
     * Kills the application processes that survived when an earlier node process and its guard processes were killed.
     * The processes of the applications in {@code names} keep running.
     */
    void killOrphans(Set<String> names);

    /** Limits the size of the application's output file. */
    void trimOutput(String name);

    /** Returns the last lines of output of the application's most recent run. */
    List<String> lastLines(String name);

    /** Deletes the files of all other applications, which have no processes any more, apart from their last output. */
    void deleteFilesExcept(Set<String> names);
}
