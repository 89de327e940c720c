package carousel.service.sam.internal.config;

import carousel.api.sam.Application;
import carousel.api.sam.RestartRules;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;

/** The keys of a section {@code sam.application}. Times are in milliseconds. */
final class SamKeys {
    static final long MAX_MILLIS = 86_400_000;

    /** The highest value that the kernel accepts in {@code pids.max}. */
    private static final int MAX_TASKS = 1 << 22;

    static final KeyTable TABLE = new KeyTable("sam-application", "sam.application");

    /** At most 64 letters, digits, dots, dashes and underscores. */
    static final Key NAME = TABLE.add(Key.text("name").required());

    /** The program and its arguments, quoted as in a shell. It must stay in the foreground. */
    static final Key COMMAND = TABLE.add(Key.text("command"));

    /** A Java main class, instead of {@code command}. */
    static final Key CLASS = TABLE.add(Key.text("class"));

    /** With {@code class}, the arguments of the main method. */
    static final Key ARGUMENTS = TABLE.add(Key.text("arguments"));

    /** With {@code class}, the application's class path. */
    static final Key CLASS_PATH = TABLE.add(Key.text("class_path"));

    /** With {@code class}, the options of the JVM. */
    static final Key JAVA_OPTIONS = TABLE.add(Key.text("java_options"));

    /**
     * A systemd service instead of {@code command}, or up to 32 services and mounts in the order of their start, such as
     * {@code srv-db.mount postgresql@15-main.service}.
     */
    static final Key UNIT = TABLE.add(Key.text("unit"));

    /**
     * With {@code yes}, a singleton mounts file systems without an armed watchdog. A shared disk is then mounted twice
     * if a node loses its lease and cannot unmount it.
     */
    static final Key MOUNT_WITHOUT_WATCHDOG = TABLE.add(Key.flag("mount_without_watchdog", false));

    /**
     * The dangerous set-ups with which the application still starts: {@code container_outside_unit},
     * {@code session_outside_unit}, {@code singleton_on_drbd}, {@code storage_unsupported}, {@code mount_not_moved} or
     * {@code unit_starts_by_itself}.
     */
    static final Key ACCEPT_RISKS = TABLE.add(Key.list("accept_risks"));

    /** How long the disk of a singleton may be unreadable before its owner gives way. Let it outlast a path switch. */
    static final Key DISK_TIMEOUT =
            TABLE.add(Key.number("disk_timeout", Application.DEFAULT_DISK_TIMEOUT_MILLIS, 10_000, MAX_MILLIS));

    /** With {@code yes}, a singleton takes SCSI-3 persistent reservations, so that its disks reject a former owner. */
    static final Key DISK_RESERVATION = TABLE.add(Key.flag("disk_reservation", false));

    /** The name or id of the user who runs the application. */
    static final Key USER = TABLE.add(Key.text("user").defaultIs("the node's user"));

    /** The name or id of the primary group. It requires {@code user}. */
    static final Key GROUP = TABLE.add(Key.text("group").defaultIs("the user's group"));

    /**
     * With {@code yes}, the application runs on one quorate node at a time. A {@code unit} that mounts a block device
     * needs this key, with {@code no} if each node has its own disk.
     */
    static final Key SINGLETON = TABLE.add(Key.flag("singleton", false));

    /** The working directory, as an absolute path. */
    static final Key WORKING_DIR =
            TABLE.add(Key.text("working_dir").defaultIs("below `sam/` in the state directory; `/` with `user`"));

    /** The health check: {@code alive}, {@code heartbeat}, {@code command ARGUMENTS}, or an HTTP or HTTPS URL. */
    static final Key HEALTH = TABLE.add(Key.text("health", "alive"));

    /**
     * The timeout of a health command or URL, which is checked twice per interval, or the longest time between two
     * heartbeats. It cannot be used with {@code health: alive}.
     */
    static final Key INTERVAL = TABLE.add(Key.number("interval", 2000, 100, MAX_MILLIS));

    /** The number of consecutive failed checks of a command or URL after which the application has failed. */
    static final Key FALL = TABLE.add(Key.number("fall", Application.DEFAULT_FALL, 1, 1000));

    /** The time allowed until the first successful health check. 0 means unlimited. */
    static final Key START_TIMEOUT = TABLE.add(Key.number("start_timeout", 0, 0, MAX_MILLIS));

    /** With {@code quit}, a failed application is not restarted. */
    static final Key RECOVERY = TABLE.add(Key.text("recovery", "restart"));

    /** With {@code yes}, the application runs only with quorum. Losing quorum counts as a failure. */
    static final Key QUORUM = TABLE.add(Key.flag("quorum", false));

    /** With {@code yes}, the node publishes libsam's keys {@code resources.process.PID.*}. */
    static final Key CMAP = TABLE.add(Key.flag("cmap", false));

    /**
     * The signal that requests the application to exit: {@code ABRT}, {@code ALRM}, {@code HUP}, {@code INT},
     * {@code KILL}, {@code PWR}, {@code QUIT}, {@code TERM}, {@code USR1}, {@code USR2} or {@code WINCH}.
     */
    static final Key WARN_SIGNAL = TABLE.add(Key.text("warn_signal", "TERM"));

    /**
     * The time from {@code warn_signal} to SIGKILL in every stop. Without this key, a planned stop gives a command 90 s,
     * and each {@code unit} its own {@code TimeoutStopSec}, but all units together at most 20 minutes.
     */
    static final Key STOP_TIMEOUT = TABLE.add(Key.number("stop_timeout", Application.STOP_TIMEOUT_MILLIS, 1, MAX_MILLIS)
            .defaultIs("5000 after a fault"));

    /** The delay before the second restart. It then doubles. The first restart is immediate. */
    static final Key RESTART_DELAY =
            TABLE.add(Key.number("restart_delay", RestartRules.DEFAULT.delayMillis(), 0, MAX_MILLIS));

    /**
     * The maximum delay before a restart, at least {@code restart_delay}. A longer {@code restart_delay} raises the
     * default.
     */
    static final Key RESTART_MAX_DELAY =
            TABLE.add(Key.number("restart_max_delay", RestartRules.DEFAULT.maxDelayMillis(), 0, MAX_MILLIS));

    /** If the application is healthy for this long, the restart delay and count are reset. */
    static final Key RESTART_SETTLING =
            TABLE.add(Key.number("restart_settling", RestartRules.DEFAULT.settlingMillis(), 0, MAX_MILLIS));

    /** The maximum restart count. 0 means unlimited. */
    static final Key RESTART_LIMIT =
            TABLE.add(Key.number("restart_limit", RestartRules.DEFAULT.limit(), 0, Integer.MAX_VALUE));

    /** With {@code yes}, a spare process is started in advance, so that a restart is faster. */
    static final Key SPARE = TABLE.add(Key.flag("spare", false));

    /** Exit statuses that prevent a restart, such as {@code 0 78}. Only 0 counts as success. */
    static final Key FINAL_STATUSES = TABLE.add(Key.list("final_statuses"));

    /**
     * The memory limit, such as {@code 512M}; also with {@code K}, {@code G} and {@code T}. It is at least {@code 1M}.
     */
    static final Key MEMORY_MAX = TABLE.add(Key.text("memory_max"));

    /** The limit of processes and threads. */
    static final Key TASKS_MAX = TABLE.add(Key.number("tasks_max").between(1, MAX_TASKS));

    static final KeyTable VARIABLES = new KeyTable("sam-application", "sam.application");

    /**
     * A variable that is added to the inherited environment. Write it as {@code NAME: value} in a subsection
     * {@code environment}.
     */
    static final Key ENVIRONMENT = VARIABLES.add(Key.text("environment.NAME"));

    private SamKeys() {}
}
