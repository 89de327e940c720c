package carousel.api.sam;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An application and what is done for it; the section {@code sam.application} of corosync.conf.
 *
 * @param name 1 to 64 letters, digits, dots, dashes and underscores
 * @param command the program and its arguments; a program without a slash is looked for in {@code PATH}
 * @param workingDirectory where it runs; null for a folder of its own, which also has its output
 * @param environment added to the node's own
 * @param health how it is known to work
 * @param intervalMillis without a sign of health for so long it is sent the warning signal, and after as long again SIGKILL; 0 when it only has to be alive
 * @param startTimeoutMillis how long an instance may take to give its first sign of health; 0 for any time
 * @param recovery what follows when it has failed
 * @param needsQuorum whether it works only while the node is quorate
 * @param publishesKeys whether the map has the keys {@code resources.process.PID.*} for it
 * @param warningSignal name of the signal that tells it to end, for instance {@code TERM}
 * @param stopTimeoutMillis how long it may take to end when it is told to
 * @param restarts when it is started again
 * @param hasSpare whether the process of the next instance is there before it is needed. Each reads a line from standard input before it begins
 */
public record Application(
        String name,
        List<String> command,
        @Nullable Path workingDirectory,
        Map<String, String> environment,
        Health health,
        long intervalMillis,
        long startTimeoutMillis,
        Recovery recovery,
        boolean needsQuorum,
        boolean publishesKeys,
        String warningSignal,
        long stopTimeoutMillis,
        RestartRules restarts,
        boolean hasSpare) {

    /** Default of {@link #stopTimeoutMillis}. */
    public static final long STOP_TIMEOUT_MILLIS = 5000;

    /** One that is started again whenever it ends, and has nothing else to do than to be alive. */
    public static Application of(String name, List<String> command) {
        return new Application(
                name,
                command,
                null,
                Map.of(),
                new Health.Alive(),
                0,
                0,
                Recovery.RESTART,
                false,
                false,
                "TERM",
                STOP_TIMEOUT_MILLIS,
                RestartRules.DEFAULT,
                false);
    }

    /** The same, with another sign of health. */
    public Application withHealth(Health newHealth, long newIntervalMillis) {
        Builder draft = new Builder(this);
        draft.health = newHealth;
        draft.intervalMillis = newIntervalMillis;
        return draft.build();
    }

    /** The same with libsam's policies: what follows a failure, whether quorum is needed, whether keys are shown. */
    public Application withPolicy(Recovery newRecovery, boolean newNeedsQuorum, boolean newPublishesKeys) {
        Builder draft = new Builder(this);
        draft.recovery = newRecovery;
        draft.needsQuorum = newNeedsQuorum;
        draft.publishesKeys = newPublishesKeys;
        return draft.build();
    }

    /** The same, started again by other rules. */
    public Application withRestarts(RestartRules newRestarts) {
        Builder draft = new Builder(this);
        draft.restarts = newRestarts;
        return draft.build();
    }

    /** The same, with a process that waits to take its place; it reads a line from standard input before it begins. */
    public Application withSpare() {
        Builder draft = new Builder(this);
        draft.hasSpare = true;
        return draft.build();
    }

    /** Returns the name and the names of the environment variables. Values and arguments may be secrets and are omitted. */
    @Override
    public final String toString() {
        return "Application[name=" + name + ", environment=" + new TreeSet<>(environment.keySet()) + "]";
    }

    /** What one differs in from another. */
    private static final class Builder {
        private final Application before;
        private Health health;
        private long intervalMillis;
        private Recovery recovery;
        private boolean needsQuorum;
        private boolean publishesKeys;
        private RestartRules restarts;
        private boolean hasSpare;

        Builder(Application before) {
            this.before = before;
            health = before.health;
            intervalMillis = before.intervalMillis;
            recovery = before.recovery;
            needsQuorum = before.needsQuorum;
            publishesKeys = before.publishesKeys;
            restarts = before.restarts;
            hasSpare = before.hasSpare;
        }

        Application build() {
            return new Application(
                    before.name,
                    before.command,
                    before.workingDirectory,
                    before.environment,
                    health,
                    intervalMillis,
                    before.startTimeoutMillis,
                    recovery,
                    needsQuorum,
                    publishesKeys,
                    before.warningSignal,
                    before.stopTimeoutMillis,
                    restarts,
                    hasSpare);
        }
    }
}
