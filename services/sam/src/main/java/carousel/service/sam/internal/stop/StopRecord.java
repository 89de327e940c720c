package carousel.service.sam.internal.stop;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.loop.EventLoop;
import carousel.api.sam.Application;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Follows one stop of an application, and reports it if it ends with a kill. The evidence is the result, and not the
 * node's own signal, because the guard and systemd kill too. Use only on the supervisor's event loop.
 */
public final class StopRecord {
    static final String MAY_HAVE_LOST_DATA = "It may have lost data. ";

    /** Java reports a process that SIGKILL has ended with this status. */
    private static final int KILLED_STATUS = 137;

    /** The guard and the scripts have their own clocks, and may kill a little before the node's deadline. */
    private static final long EARLY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final EventLoop loop;
    private final Function<String, Optional<UnitKill>> takeKill;
    private final KillLog log;
    private final String name;
    private final Consumer<String> killed;

    private boolean hasBegun;
    private boolean isPlanned;
    private long beginNanos;
    private long firstTimeoutMillis;
    private long timeoutMillis;
    private String kill = "";

    /**
     * Creates the record of a stop that has not begun.
     *
     * @param takeKill returns a kill that the scripts have recorded for an application, once
     * @param killed receives the first kill as a predicate about the application
     */
    public StopRecord(
            EventLoop loop,
            Function<String, Optional<UnitKill>> takeKill,
            KillLog log,
            String name,
            Consumer<String> killed) {
        this.loop = loop;
        this.takeKill = takeKill;
        this.log = log;
        this.name = name;
        this.killed = killed;
    }

    /** Records that the application has this much time from now. Only the first call decides whether that is planned. */
    public void allow(long millis, boolean isPlannedStop) {
        if (!hasBegun) {
            hasBegun = true;
            isPlanned = isPlannedStop;
            beginNanos = loop.nanoTime();
            firstTimeoutMillis = millis;
            timeoutMillis = millis;
        }
        timeoutMillis = Math.min(timeoutMillis, TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - beginNanos) + millis);
    }

    /** Returns whether a planned stop has begun, and no fault has shortened it. */
    public boolean hasPlannedTime() {
        return isPlanned && timeoutMillis == firstTimeoutMillis;
    }

    /** Returns the note for which commands wait, if this is a planned stop. */
    public List<Problem> notes() {
        return isPlanned
                ? List.of(
                        new Problem(
                                Severity.NOTE,
                                KillLog.STOPPING,
                                name,
                                "Application " + name + " is still stopping, and may take up to "
                                        + describe(firstTimeoutMillis) + " in all.",
                                "If it has rejected the stop, repair the cause, and repeat the signal with \"systemctl kill"
                                        + " UNIT\" or \"kill PID\". \"carousel cluster status\" will show whether it had to be killed."))
                : List.of();
    }

    /** Examines the exit status of an instance that was to stop. For units, it is only that of their script. */
    public void commandExited(Application settings, int status) {
        if (status == KILLED_STATUS
                && settings.unit().isEmpty()
                && !settings.warningSignal().equals("KILL")) {
            killedByNode("it");
        }
    }

    /** Examines what the scripts have observed. Call it at least once after the release of the units. */
    public void checkUnits() {
        Optional<UnitKill> found = takeKill.apply(name);
        if (found.isEmpty()) {
            return;
        }
        String unit = found.get().unit();
        switch (found.get().killer()) {
            case NODE -> killedByNode(unit);
            case SYSTEMD ->
                report(
                        Severity.WARNING,
                        "was killed by systemd, because " + unit + " did not stop within its TimeoutStopSec",
                        MAY_HAVE_LOST_DATA + "Raise TimeoutStopSec in that unit.");
            case UNIT ->
                report(
                        Severity.NOTE,
                        "was terminated by systemd, because the optional stop command of " + unit + " timed out",
                        "The unit intends that. Raise its TimeoutStopSec if its clients need more time.");
        }
    }

    /** Records that the node has killed processes which had outlived a command's main process. */
    public void descendantsKilled() {
        killedByNode("it");
    }

    private void killedByNode(String subject) {
        long leftNanos = beginNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis) - loop.nanoTime();
        boolean hasTimedOut = timeoutMillis > 0 && leftNanos <= EARLY_NANOS;
        if (isPlanned && !hasPlannedTime()) {
            report(
                    Severity.WARNING,
                    "was killed before " + subject + " had stopped, because a fault cut the planned stop short",
                    MAY_HAVE_LOST_DATA + "Look for a loss of quorum or a failed disk at that time.");
            return;
        }
        report(
                isPlanned ? Severity.WARNING : Severity.NOTE,
                hasTimedOut
                        ? "was killed, because " + subject + " did not stop within " + describe(timeoutMillis)
                        : "was killed before " + subject + " had stopped",
                MAY_HAVE_LOST_DATA
                        + (hasTimedOut && hasPlannedTime()
                                ? "Set a longer stop_timeout."
                                : "The node's log has the cause."));
    }

    private void report(Severity severity, String predicate, String advice) {
        if (kill.isEmpty()) {
            kill = predicate;
            log.add(name, severity, predicate, advice);
            killed.accept(predicate);
        }
    }

    /** Adds the kill, if there was one, to a predicate about the application. */
    public String addKillTo(String failure) {
        return kill.isEmpty() ? failure : failure + ", and " + kill;
    }

    private static String describe(long millis) {
        return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
    }
}
