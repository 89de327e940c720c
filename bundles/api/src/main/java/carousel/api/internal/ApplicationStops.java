package carousel.api.internal;

import carousel.api.internal.diagnosis.Problem;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lets a command that stops applications report those that had to be killed. The command opens a watch, makes its
 * change, and prints the result of the watch. The supervisor registers this service.
 *
 * <p>All methods are thread-safe and can block for seconds. An interrupt ends a wait, and stays set.
 */
public interface ApplicationStops {
    /** Returns the longest time from the request of a planned stop to the kill, or zero for an unknown application. */
    Duration stopTimeout(String name);

    /** Watches this node, for a request that itself waits for the stop. */
    Watch watchNode();

    /** Watches this node for a shutdown. The watch waits until all applications have stopped. */
    Watch watchShutdown();

    /** Watches all members of the ring. The watch waits for the planned stops that have begun since this call. */
    Watch watchCluster();

    /** Works like {@link #watchCluster}, but finds nothing unless the applications in corosync.conf change. */
    Watch watchConfiguration();

    /**
     * Reports what the applications of all nodes are waiting for, until the result is closed. The first line comes
     * after some seconds, so a quick command prints none. The lines come from a thread that this call creates.
     */
    Progress showProgress(Consumer<String> lines);

    /** The reports of {@link #showProgress}. */
    interface Progress extends AutoCloseable {
        /** The progress of a node without a supervisor. */
        Progress NONE = () -> {};

        /** Ends the reports. No line follows this call. */
        @Override
        void close();
    }

    /** The stops since one moment. */
    @FunctionalInterface
    interface Watch {
        /** The watch of a node without a supervisor. */
        Watch NONE = timeout -> List.of();

        /**
         * Waits for the stops, and returns a problem for each kill. If the outcome of a stop is still unknown after
         * the timeout, or a node does not respond, the list has a problem for that too.
         */
        List<Problem> await(Duration timeout);

        /** Returns whether a result of {@link #await} means that a stop is in progress or has an unknown outcome. */
        static boolean isUnfinished(Problem problem) {
            return !problem.kind().equals("application_killed");
        }

        /** Returns the line that a command prints for a result of {@link #await}. */
        static String warning(Problem problem) {
            return ("Warning: " + problem.message() + " " + problem.advice()).strip();
        }
    }
}
