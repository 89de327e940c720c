package carousel.api.sam;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The immutable settings of a supervised application, equivalent to a {@code sam.application} section of corosync.conf.
 * The constructor does not validate or copy its arguments; {@link Sam#add} does.
 *
 * @param name 1 to 64 letters, digits, dots, dashes and underscores, starting with a letter or digit
 * @param command the program and its arguments; a program name without a slash is looked up in {@code PATH}
 * @param workingDirectory an absolute path, or null for the application's own directory, which also holds its output
 * @param environment variables that are added to the inherited environment
 * @param health how the supervisor checks the application's health
 * @param intervalMillis the longest time without a heartbeat, or the timeout of a command or URL, which is checked twice
 *     per interval. A failed application gets the warning signal, and SIGKILL after another interval. It is 0 for
 *     {@link Health.Alive}
 * @param startTimeoutMillis the time allowed until the first successful health check; 0 for no limit
 * @param recovery the action after a failure
 * @param needsQuorum whether the application may run only while the node is quorate
 * @param publishesKeys whether the node publishes the cmap keys {@code resources.process.PID.*} for the application
 * @param warningSignal the name of the signal that asks the application to exit, such as {@code TERM}
 * @param stopTimeoutMillis the time between the warning signal and SIGKILL when the application is stopped, or
 *     {@link #STOP_TIMEOUT_OF_UNITS}
 * @param restarts the restart delays and limits
 * @param hasSpare whether the process of the next instance is started in advance. Each instance must then read a line
 *     from standard input before it begins its work
 * @param user the name or id of the user who runs the application, with a clean environment; empty for the node's user
 * @param group the name or id of the primary group; empty for that of {@code user}
 * @param isSingleton whether only one quorate node of those that have the application runs it at a time
 * @param unit the systemd units that the node starts instead of a command, in this order and separated by spaces, such
 *     as {@code srv-db.mount postgresql@15-main.service}; empty for none. With a unit, {@code command} is empty
 * @param limits the limits of memory and tasks
 * @param allowsMountWithoutWatchdog whether a singleton may mount a file system on a node without an armed watchdog
 * @param fall the number of consecutive failed checks of a command or URL after which the application has failed
 * @param diskTimeoutMillis how long a singleton's disk may be unreadable before its owner gives way to another node
 * @param reservesDisks whether a singleton holds SCSI-3 persistent reservations on the disks of its mounts
 * @param acceptedRisks the dangerous set-ups of its units with which the application still starts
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
        boolean hasSpare,
        String user,
        String group,
        boolean isSingleton,
        String unit,
        ResourceLimits limits,
        boolean allowsMountWithoutWatchdog,
        int fall,
        long diskTimeoutMillis,
        boolean reservesDisks,
        Set<Risk> acceptedRisks) {

    /** The time to stop after a fault, unless {@link #stopTimeoutMillis} sets another one: 5 seconds. */
    public static final long STOP_TIMEOUT_MILLIS = 5000;

    /**
     * The default for {@link #stopTimeoutMillis}. In a planned stop, each unit gets its own {@code TimeoutStopSec},
     * and all together at most 20 minutes. A command gets 90 seconds, which is systemd's default for a unit. After a
     * fault, both get {@link #STOP_TIMEOUT_MILLIS}.
     */
    public static final long STOP_TIMEOUT_OF_UNITS = 0;

    /** The default for {@link #fall}. */
    public static final int DEFAULT_FALL = 3;

    /** The default for {@link #diskTimeoutMillis}: twice Linux's timeout of a SCSI command, which a path switch awaits. */
    public static final long DEFAULT_DISK_TIMEOUT_MILLIS = 60_000;

    /**
     * Returns the default settings: the application is healthy while its process exists, is restarted by {@link
     * RestartRules#DEFAULT}, does not need quorum, and is stopped with SIGTERM.
     */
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
                STOP_TIMEOUT_OF_UNITS,
                RestartRules.DEFAULT,
                false,
                "",
                "",
                false,
                "",
                ResourceLimits.NONE,
                false,
                DEFAULT_FALL,
                DEFAULT_DISK_TIMEOUT_MILLIS,
                false,
                Set.of());
    }

    /** Returns the default settings for systemd units, such as {@code nginx.service}. See {@link #unit}. */
    public static Application ofUnit(String name, String unit) {
        Builder builder = new Builder(of(name, List.of()));
        builder.unit = unit;
        return builder.build();
    }

    /** Returns the names in {@link #unit}, in the order of their start. */
    public List<String> units() {
        return unit.isBlank() ? List.of() : List.of(unit.strip().split("\\s+"));
    }

    /** Returns a copy that accepts the risk of mounting a disk twice. See {@link #allowsMountWithoutWatchdog}. */
    public Application withMountWithoutWatchdog() {
        Builder builder = new Builder(this);
        builder.allowsMountWithoutWatchdog = true;
        return builder.build();
    }

    /** Returns a copy with different {@link #acceptedRisks}. */
    public Application withAcceptedRisks(Set<Risk> newRisks) {
        Builder builder = new Builder(this);
        builder.acceptedRisks = Set.copyOf(newRisks);
        return builder.build();
    }

    /** Returns a copy that fails after this many consecutive failed checks, from 1 to 1000. */
    public Application withFall(int newFall) {
        Builder builder = new Builder(this);
        builder.fall = newFall;
        return builder.build();
    }

    /** Returns a copy with a different {@link #diskTimeoutMillis}, which must be at least 10 seconds. */
    public Application withDiskTimeout(long newMillis) {
        Builder builder = new Builder(this);
        builder.diskTimeoutMillis = newMillis;
        return builder.build();
    }

    /** Returns a copy that reserves its disks, which requires a singleton. See {@link #reservesDisks}. */
    public Application withDiskReservation() {
        Builder builder = new Builder(this);
        builder.reservesDisks = true;
        return builder.build();
    }

    /** Returns a copy with different limits. */
    public Application withLimits(ResourceLimits newLimits) {
        Builder builder = new Builder(this);
        builder.limits = newLimits;
        return builder.build();
    }

    /** Returns a copy with a different health check and interval. */
    public Application withHealth(Health newHealth, long newIntervalMillis) {
        Builder builder = new Builder(this);
        builder.health = newHealth;
        builder.intervalMillis = newIntervalMillis;
        return builder.build();
    }

    /** Returns a copy with a different recovery action, quorum requirement and publication of cmap keys. */
    public Application withPolicy(Recovery newRecovery, boolean newNeedsQuorum, boolean newPublishesKeys) {
        Builder builder = new Builder(this);
        builder.recovery = newRecovery;
        builder.needsQuorum = newNeedsQuorum;
        builder.publishesKeys = newPublishesKeys;
        return builder.build();
    }

    /** Returns a copy with different restart rules. */
    public Application withRestarts(RestartRules newRestarts) {
        Builder builder = new Builder(this);
        builder.restarts = newRestarts;
        return builder.build();
    }

    /** Returns a copy for which the next instance's process is started in advance. See {@link #hasSpare}. */
    public Application withSpare() {
        Builder builder = new Builder(this);
        builder.hasSpare = true;
        return builder.build();
    }

    /** Returns a copy that runs as another user. An empty group selects the user's primary group. */
    public Application withUser(String newUser, String newGroup) {
        Builder builder = new Builder(this);
        builder.user = newUser;
        builder.group = newGroup;
        return builder.build();
    }

    /** Returns a copy that runs on one node at a time. Add it on every node that may run it. */
    public Application asSingleton() {
        Builder builder = new Builder(this);
        builder.isSingleton = true;
        return builder.build();
    }

    /** Returns the name and the environment variable names. Values and arguments may be secret, so they are omitted. */
    @Override
    public final String toString() {
        return "Application[name=" + name + ", environment=" + new TreeSet<>(environment.keySet()) + "]";
    }

    /** A mutable copy of the settings that the {@code with} methods change. */
    private static final class Builder {
        private final Application before;
        private Health health;
        private long intervalMillis;
        private Recovery recovery;
        private boolean needsQuorum;
        private boolean publishesKeys;
        private RestartRules restarts;
        private boolean hasSpare;
        private String user;
        private String group;
        private boolean isSingleton;
        private String unit;
        private ResourceLimits limits;
        private boolean allowsMountWithoutWatchdog;
        private int fall;
        private long diskTimeoutMillis;
        private boolean reservesDisks;
        private Set<Risk> acceptedRisks;

        Builder(Application before) {
            this.before = before;
            health = before.health;
            intervalMillis = before.intervalMillis;
            recovery = before.recovery;
            needsQuorum = before.needsQuorum;
            publishesKeys = before.publishesKeys;
            restarts = before.restarts;
            hasSpare = before.hasSpare;
            user = before.user;
            group = before.group;
            isSingleton = before.isSingleton;
            unit = before.unit;
            limits = before.limits;
            allowsMountWithoutWatchdog = before.allowsMountWithoutWatchdog;
            fall = before.fall;
            diskTimeoutMillis = before.diskTimeoutMillis;
            reservesDisks = before.reservesDisks;
            acceptedRisks = before.acceptedRisks;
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
                    hasSpare,
                    user,
                    group,
                    isSingleton,
                    unit,
                    limits,
                    allowsMountWithoutWatchdog,
                    fall,
                    diskTimeoutMillis,
                    reservesDisks,
                    acceptedRisks);
        }
    }
}
