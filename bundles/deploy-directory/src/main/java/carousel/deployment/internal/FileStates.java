package carousel.deployment.internal;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The state of each deployed file, and the table of its transitions. Not thread-safe.
 *
 * <p>A state has three independent parts. For example, a new version can be {@link Jar#WAITING} while the bundle of the
 * previous version is still {@link Start#PENDING}. Only the {@link Marker} survives a restart of the node.
 */
final class FileStates {
    /** The progress of deploying the file's current content. */
    enum Jar {
        /** Nothing. The content is deployed, or only a change of the file can help. */
        SETTLED,
        /** Other bundles are missing or in the way, so it is tried again whenever bundles change. */
        WAITING,
        /** Its update has broken a bundle or failed otherwise. It may work together with another rejected file. */
        ROLLED_BACK,
        /** In a transition, leaves this part as it is. */
        SAME
    }

    /** Whether the file's bundle is installed but still has to be started. */
    enum Start {
        NOT_PENDING,
        PENDING,
        /** In a transition, leaves this part as it is. */
        SAME
    }

    /**
     * Whether {@link WorkingJars} counts the present content as failed, so that the node's next start skips it. {@link
     * WorkingJars#keep} also clears the marker, when a version has worked.
     */
    enum Marker {
        CLEAR,
        SET,
        /** In a transition, leaves this part as it is. */
        SAME
    }

    /** The transitions. Each event can occur in any state. */
    enum Event {
        /** The file is about to be read, so the earlier verdict no longer counts. */
        TRIED(Jar.SETTLED, Start.SAME, Marker.SAME),
        /** The file cannot be read, or its signature is invalid. */
        UNREADABLE(Jar.SAME, Start.SAME, Marker.CLEAR),
        /** The file has got a new bundle that must be started. */
        INSTALLED(Jar.SAME, Start.PENDING, Marker.SAME),
        /** An update begins. It may end the process, so it counts as failed until it has worked. */
        UPDATE_BEGUN(Jar.SAME, Start.SAME, Marker.SET),
        /** The update is done, but the bundle does not run yet. */
        UPDATED_WITHOUT_START(Jar.SAME, Start.PENDING, Marker.CLEAR),
        /** The file was updated together with other rejected files. */
        UPDATED_TOGETHER(Jar.SETTLED, Start.SAME, Marker.SAME),
        /** The jar lacks a library, or duplicates another bundle. */
        BLOCKED(Jar.WAITING, Start.SAME, Marker.CLEAR),
        /** The installation or the update has failed for another reason. */
        FAILED(Jar.ROLLED_BACK, Start.SAME, Marker.SAME),
        /** At the node's start, the last working version replaces a bundle that does not resolve. */
        REVERTED_UNRESOLVED(Jar.WAITING, Start.SAME, Marker.SAME),
        /** The bundle has started, or no longer exists. */
        START_ENDED(Jar.SAME, Start.NOT_PENDING, Marker.SAME),
        /** The bundle is removed in favour of an earlier provider, or of the service that has its service's id. */
        GAVE_WAY(Jar.SAME, Start.SAME, Marker.SET),
        /** The file was deleted. {@link WorkingJars#forget} clears the marker after the bundle is removed. */
        DELETED(Jar.SETTLED, Start.NOT_PENDING, Marker.SAME);

        private final Jar jar;
        private final Start start;
        private final Marker marker;

        Event(Jar jar, Start start, Marker marker) {
            this.jar = jar;
            this.start = start;
            this.marker = marker;
        }
    }

    /** The parts of a state that are kept in memory. Neither is ever {@code SAME}. */
    record State(Jar jar, Start start) {
        static final State IDLE = new State(Jar.SETTLED, Start.NOT_PENDING);

        boolean isWaiting() {
            return jar == Jar.WAITING;
        }

        /** Returns whether the content was rejected, but may still work with other bundles. */
        boolean isRetriable() {
            return jar != Jar.SETTLED;
        }

        boolean isUnstarted() {
            return start == Start.PENDING;
        }
    }

    private final WorkingJars working;

    /** The files that are not {@link State#IDLE}. */
    private final Map<File, State> states = new TreeMap<>();

    FileStates(WorkingJars working) {
        this.working = working;
    }

    /** Applies a transition. Blocks on the disk if that changes the marker. */
    void on(Event event, File file) {
        if (event.marker == Marker.SET) {
            working.beginAttempt(file);
        } else if (event.marker == Marker.CLEAR) {
            working.excuse(file);
        }
        State old = of(file);
        State next = new State(
                event.jar == Jar.SAME ? old.jar() : event.jar, event.start == Start.SAME ? old.start() : event.start);
        if (next.equals(State.IDLE)) {
            states.remove(file);
        } else {
            states.put(file, next);
        }
    }

    State of(File file) {
        return states.getOrDefault(file, State.IDLE);
    }

    /** Returns a sorted copy of the files that are not idle and whose state matches. */
    List<File> files(Predicate<State> condition) {
        return states.keySet().stream().filter(file -> condition.test(of(file))).toList();
    }
}
