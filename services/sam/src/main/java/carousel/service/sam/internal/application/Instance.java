package carousel.service.sam.internal.application;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.service.sam.internal.host.ExitReport;
import carousel.service.sam.internal.host.Guard;
import carousel.service.sam.internal.host.ReapedProcess;
import carousel.service.sam.internal.stop.StopRecord;
import carousel.service.sam.internal.stop.StopTimeouts;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of an application, until its last process has exited. Use only on the supervisor's event loop. */
public final class Instance {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** The minimum health check timeout after the supervisor was replaced, so that the process can reconnect. */
    private static final long RESUME_MILLIS = 5000;

    /** After this time, an instance that has never passed a health check is reported. */
    private static final long SLOW_START_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A singleton that exits successfully within this time has probably only started a daemon. */
    private static final long QUICK_EXIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long DESCENDANT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The time that a subreaper has to kill and exit. The cleanup would kill it too, and lose the exit status. */
    private static final long REAPER_EXIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The application that this instance belongs to. */
    interface Owner {
        ApplicationPublisher statusPublisher();

        /** Called with STARTING, WAITING_FOR_QUORUM or RUNNING, but not while the instance is stopping. */
        void instanceEntered(State state);

        /** Returns whether an administrator works on the instance, so that failed health checks must not stop it. */
        boolean isFrozen();

        /** Returns whether the instance is stopping for a fault, and not for planned work. */
        boolean hasFailed();

        /** Called when a stop has ended with a kill, which the argument describes. */
        void killed(String predicate);

        /** Called when the instance requests to be killed without a restart. */
        void failureRequested();

        void store(ByteBuffer data);

        ByteBuffer data();

        /** Returns the pid of the spare process, or 0. */
        long spareId();

        /** Called when all processes have exited. */
        void exited(Instance instance);
    }

    private final Application settings;
    private final SupervisorContext context;
    private final EventLoop loop;
    private final Process process;
    private final int number;
    private final Guard guard;
    private final Owner owner;
    private final InstanceSession session;
    private final LoopTimer deadline;
    private final LoopTimer descendantPoll;
    private final RunningTime time;
    private final long startedNanos;
    private final ExitWatch exit;
    private final HealthChecks checks;
    private final StopRecord stopRecord;

    private boolean isMonitored;
    private boolean wasReady;
    private boolean isStopping;
    private boolean hasExitedUnrequested;
    private boolean awaitsDescendants;
    private boolean hasUnitStopped;
    private boolean hasLostQuorum;
    private long killNanos;

    private boolean failsWhileFrozen;

    private ExitReport report = ExitReport.NONE;

    // Values of the running time
    private long startDeadlineMillis;
    private long firstHealthyMillis;
    private long lastHealthyMillis;

    /** Null until the main process has exited, and a command's other processes have had their time. */
    private @Nullable Cleanup cleanup;

    /** Why the supervisor is terminating the instance as failed; empty if it is not. */
    private String fault = "";

    Instance(Application settings, SupervisorContext context, Process process, int number, Guard guard, Owner owner) {
        this.settings = settings;
        this.context = context;
        this.loop = context.loop();
        this.process = process;
        this.number = number;
        this.guard = guard;
        this.owner = owner;
        this.session = new InstanceSession(settings, context, this, owner);
        this.deadline = loop.newTimer(this::deadlineExpired);
        this.descendantPoll = loop.newTimer(this::processExited);
        this.time = new RunningTime(loop);
        this.startedNanos = loop.nanoTime();
        this.checks = new HealthChecks(settings, context, guard.pid(), this::checked);
        this.stopRecord = context.newStopRecord(settings.name(), owner::killed);
        guard.guard(process);
        this.exit = new ExitWatch(process, context, this::processExited);
    }

    /** Notices an exit that the JDK has not reported. */
    void poll() {
        observe();
        exit.poll();
        noticeUnrequestedExit();
        if (hasOnlyDescendants() && (!awaitsDescendants || loop.nanoTime() - killNanos > REAPER_EXIT_NANOS)) {
            mainExited(); // the subreaper still waits for processes that it has killed
        }
        if (settings.unit().isEmpty()) {
            return;
        }
        if (isStopping) {
            stopRecord.checkUnits(); // a later part may never be released
        } else {
            // "systemctl restart" is a stop of its own, which the instance outlives.
            context.newStopRecord(settings.name(), owner::killed).checkUnits();
        }
    }

    /** Advances the running time. Without a health check, an instance is healthy for as long as it runs. */
    private void observe() {
        long nowMillis = time.millis();
        if (wasReady && !isStopping && settings.health() instanceof Health.Alive) {
            lastHealthyMillis = nowMillis;
        }
    }

    private boolean hasOnlyDescendants() {
        return process instanceof ReapedProcess reaped && reaped.isAlive() && reaped.hasMainExited();
    }

    /** Begins the timeout if the main process has exited by itself. The subreaper has already sent the signals. */
    private void noticeUnrequestedExit() {
        if (!isStopping && process instanceof ReapedProcess reaped && reaped.isStoppingLeftovers()) {
            awaitDescendants();
        }
    }

    /** Gives the processes that outlive a command's unrequested exit the time of a stop after a fault. */
    private void awaitDescendants() {
        observe();
        hasExitedUnrequested = true;
        awaitsDescendants = true;
        owner.statusPublisher().unmonitored(); // Health checks end, so the watchdog must expect no updates.
        killAfter(StopTimeouts.afterFaultMillis(settings));
    }

    /** Lets the other processes of a command finish. A subreaper and the script of units do that themselves. */
    private void processExited() {
        boolean hasTime =
                isStopping ? killNanos - loop.nanoTime() > 0 : guard.process().isAlive();
        if (!hasTime
                || !settings.unit().isEmpty()
                || process instanceof ReapedProcess
                || !context.host().hasLeftovers(settings.name(), owner.spareId())) {
            mainExited();
            return;
        }
        descendantPoll.start(DESCENDANT_POLL_NANOS);
        if (!isStopping) {
            report = context.host().inspect(settings.name(), guard.pid(), number, process);
            guard.signal(settings.warningSignal(), process);
            awaitDescendants();
        }
    }

    private void mainExited() {
        if (cleanup != null) {
            return;
        }
        observe();
        boolean isUnrequested = !isStopping || awaitsDescendants;
        hasExitedUnrequested = isUnrequested;
        hasUnitStopped = isUnrequested && !settings.unit().isEmpty() && !process.isAlive() && process.exitValue() == 0;
        // When one unit of a chain fails, the others still stop cleanly, unless no guard is left to enforce the lease.
        long leftMillis = Math.max(0, TimeUnit.NANOSECONDS.toMillis(killNanos - loop.nanoTime()));
        if (isUnrequested) {
            leftMillis =
                    hasUnitStopped ? StopTimeouts.plannedMillis(settings) : StopTimeouts.afterFaultMillis(settings);
        }
        long graceMillis = guard.process().isAlive() && !settings.unit().isEmpty() ? leftMillis : 0;
        if (isUnrequested) {
            stopRecord.allow(graceMillis, hasUnitStopped);
        }
        beginStop();
        killNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(graceMillis);
        deadline.cancel();
        checks.stop();
        if (report.leftovers() == 0) { // otherwise they were counted before they stopped
            report = context.host().inspect(settings.name(), guard.pid(), number, process);
        }
        guard.instanceExited(process);
        cleanup = new Cleanup(settings, context, process, owner::spareId, graceMillis, () -> allExited(isUnrequested));
        cleanup.run();
    }

    private void allExited(boolean isUnrequested) {
        if (!settings.unit().isEmpty()) {
            stopRecord.checkUnits();
        }
        if (!isUnrequested) {
            stopRecord.commandExited(settings, process.exitValue());
        } else if (awaitsDescendants && process instanceof ReapedProcess reaped && !reaped.haveLeftoversStopped()) {
            stopRecord.descendantsKilled();
        }
        if (isUnrequested && ExitReason.isBackgrounded(process.exitValue(), report)) {
            LOG.warn(
                    "The command of application {} seems to go into the background: it exited with status 0 and left"
                            + " processes running, which were stopped. Keep it in the foreground, as nginx does with"
                            + " -g \"daemon off;\", or name its systemd service with the key unit.",
                    settings.name());
        } else if (isUnrequested
                && settings.isSingleton()
                && settings.unit().isEmpty()
                && process.exitValue() == 0
                && loop.nanoTime() - startedNanos < QUICK_EXIT_NANOS) {
            LOG.warn(
                    "The command of singleton {} exited with status 0 right after its start. If it asks systemd to"
                            + " start a daemon, that daemon now runs unsupervised. Name its service with the key unit.",
                    settings.name());
        } else if (report.leftovers() > 0) {
            LOG.info(
                    "Application {} left {} processes running, which were stopped.",
                    settings.name(),
                    report.leftovers());
        }
        owner.exited(this);
    }

    /** Returns whether the main process has exited, while others may remain. */
    boolean hasMainExited() {
        return cleanup != null || awaitsDescendants;
    }

    /** Returns a note while a planned stop may still end with a kill. */
    List<Problem> stopNotes() {
        return cleanup == null || cleanup.problems().isEmpty() ? stopRecord.notes() : List.of();
    }

    StopRecord stopRecord() {
        return stopRecord;
    }

    Optional<UnitRelease> blockedUnmount() {
        return Optional.ofNullable(cleanup).flatMap(Cleanup::blockedUnmount);
    }

    /** Returns the faults that the application's state does not show. */
    List<Problem> problems() {
        if (cleanup != null && !cleanup.problems().isEmpty()) {
            return cleanup.problems();
        }
        if (checks.obstacle().isEmpty()) {
            return isStopping ? List.of() : healthProblems();
        }
        return List.of(new Problem(
                Severity.WARNING,
                "application_unchecked",
                settings.name(),
                "The health check of application " + settings.name() + " cannot be run: " + checks.obstacle() + ".",
                "The node notices no failure other than an exit until you correct this."));
    }

    /** Returns a problem if the checks fail and nothing restarts the instance for it yet. */
    private List<Problem> healthProblems() {
        if (failsWhileFrozen) {
            return List.of(unhealthy("is frozen and fails its health checks", "Unfreeze it to have it restarted."));
        }
        if (wasReady && checks.failures() >= Application.DEFAULT_FALL) {
            return List.of(unhealthy(
                    "fails its health checks",
                    "It may be recovering. The node restarts it after " + settings.fall() + " failures in a row."));
        }
        if (!wasReady && isProbed() && loop.nanoTime() - startedNanos > SLOW_START_NANOS) {
            return List.of(unhealthy(
                    "has passed no health check since its start",
                    "Read its output, and set start_timeout so that the node restarts it."));
        }
        return List.of();
    }

    private Problem unhealthy(String symptom, String advice) {
        String message = "Application " + settings.name() + " " + symptom + checks.resultSuffix() + ".";
        return new Problem(Severity.WARNING, "application_unhealthy", settings.name(), message, advice);
    }

    /** Starts the health checks and the start timeout of a new process. */
    void started() {
        if (settings.health() instanceof Health.Alive && !isProbed()) {
            startMonitoring();
            return;
        }
        awaitStart();
        if (isProbed()) {
            checks.start(false);
        }
    }

    private void awaitStart() {
        if (settings.startTimeoutMillis() > 0) {
            startDeadlineMillis = time.millis() + settings.startTimeoutMillis();
            deadline.start(TimeUnit.MILLISECONDS.toNanos(settings.startTimeoutMillis()));
        }
    }

    private boolean isProbed() {
        return settings.health() instanceof Health.Alive
                ? !settings.unit().isEmpty() && !wasReady
                : !(settings.health() instanceof Health.Heartbeat);
    }

    /** Resumes monitoring a process that the previous supervisor started. */
    void resume(boolean wasMonitored) {
        if (wasMonitored) {
            startMonitoring();
            resetDeadline(Math.max(settings.intervalMillis(), RESUME_MILLIS));
        }
        if (isProbed()) {
            checks.start(wasMonitored);
        }
    }

    /** Cancels all timers and callbacks, after the process has exited or before the supervisor is replaced. */
    void detach() {
        isStopping = true;
        exit.close();
        if (cleanup != null) {
            cleanup.cancel();
        }
        descendantPoll.cancel();
        deadline.cancel();
        checks.stop();
    }

    int number() {
        return number;
    }

    Process process() {
        return process;
    }

    public InstanceSession session() {
        return session;
    }

    boolean isMonitored() {
        return isMonitored;
    }

    boolean wasReady() {
        return wasReady;
    }

    /** Returns whether the instance is still starting, and its health check cannot be run. */
    boolean cannotBecomeReady() {
        return !wasReady && !checks.obstacle().isEmpty();
    }

    /** Returns whether the instance would have been stopped for its health checks if it were not frozen. */
    boolean failsWhileFrozen() {
        return failsWhileFrozen;
    }

    /**
     * Returns whether the instance ends because of a fault, and not on request. A unit that has stopped cleanly, as
     * after {@code systemctl stop}, is no fault unless a part then cannot be released.
     */
    boolean hasFailed() {
        return (hasExitedUnrequested && (!hasUnitStopped || isStuck())) || !fault.isEmpty();
    }

    /** Returns whether the instance has survived SIGKILL or an unmount. */
    boolean isStuck() {
        return cleanup != null && !cleanup.problems().isEmpty();
    }

    boolean isStopping() {
        return isStopping;
    }

    /** Returns the time from the first to the last sign of health, which includes neither the start nor the stop. */
    long healthyMillis() {
        return lastHealthyMillis - firstHealthyMillis;
    }

    /** Returns whether the process has exited by itself in a way that does not count as a failure. */
    boolean hasExitedCleanly() {
        if (!fault.isEmpty()) {
            return false;
        }
        boolean isFine = process.exitValue() == 0;
        if (settings.health() instanceof Health.Heartbeat) {
            return !isMonitored && (isFine || wasReady);
        }
        return isFine
                && (settings.recovery() == Recovery.QUIT
                        || settings.restarts().finalStatuses().contains(0));
    }

    /** Returns whether the exit status prevents a restart. It never does if the supervisor terminated the process. */
    boolean hasFinalStatus() {
        return fault.isEmpty() && settings.restarts().finalStatuses().contains(process.exitValue());
    }

    /** Describes why the exited process counts as failed. */
    String failure() {
        return (fault.isEmpty() ? ExitReason.of(settings, process.exitValue(), report) : fault)
                + ExitReason.shortage(report);
    }

    /**
     * Returns whether the process stopped cleanly after its warning signal, in which case no failure is reported to the
     * watchdog. As in libsam, an application that sends heartbeats must have called {@code sam_stop}. Any other
     * application must have been stopped for loss of quorum and have exited with status 0.
     */
    boolean hasStoppedCleanlyWhenWarned() {
        return settings.health() instanceof Health.Heartbeat
                ? !fault.isEmpty() && wasReady && !isMonitored
                : hasLostQuorum && process.exitValue() == 0;
    }

    // ---- health checks

    /** Marks the instance as ready and starts the deadline of its heartbeats. */
    void startMonitoring() {
        lastHealthyMillis = time.millis();
        if (!wasReady) {
            firstHealthyMillis = lastHealthyMillis;
        }
        isMonitored = true;
        wasReady = true;
        owner.instanceEntered(State.RUNNING);
        deadline.cancel();
        resetDeadline(settings.intervalMillis());
    }

    /** Suspends the start timeout while the instance waits for quorum. */
    void awaitQuorum() {
        deadline.cancel();
        owner.instanceEntered(State.WAITING_FOR_QUORUM);
    }

    /** Stops health monitoring. If the instance is already stopping, its kill timer and state are left alone. */
    void stopMonitoring() {
        isMonitored = false;
        if (isStopping) {
            owner.statusPublisher().unmonitored();
        } else {
            deadline.cancel();
            owner.instanceEntered(State.STARTING);
        }
    }

    void beat() {
        if (isMonitored && !isStopping) {
            lastHealthyMillis = time.millis();
            resetDeadline(settings.intervalMillis());
        }
    }

    private void resetDeadline(long millis) {
        failsWhileFrozen = false;
        startDeadline(millis);
    }

    private void startDeadline(long millis) {
        if (settings.health() instanceof Health.Heartbeat) {
            deadline.start(TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    private void checked(HealthChecks.Verdict verdict) {
        owner.statusPublisher().recordActivity(); // or the watchdog would reset the machine before the last failure
        if (verdict == HealthChecks.Verdict.PASSED) {
            if (!isMonitored) {
                startMonitoring();
            }
            beat();
        } else if (verdict == HealthChecks.Verdict.FAILED && isMonitored) {
            String count = settings.fall() == 1 ? "a health check" : settings.fall() + " health checks in a row";
            failUnlessFrozen("failed " + count + checks.resultSuffix());
        } else if (verdict == HealthChecks.Verdict.POSTPONED && !isMonitored) {
            awaitStart(); // the node's own shortage shows nothing about the application
        } else if (verdict == HealthChecks.Verdict.UNKNOWN && !wasReady) {
            context.stateChanged().run(); // a singleton may now give way to another node
        }
        if (!isProbed()) {
            checks.stop();
        }
    }

    /** Returns whether a loss of quorum stops the instance. One that has yet to send heartbeats only waits. */
    boolean dependsOnQuorum() {
        return settings.needsQuorum() && (isMonitored || !(settings.health() instanceof Health.Heartbeat));
    }

    /** Applies the quorum. It is also called for each renewal of the lease. */
    void quorumChanged(boolean isQuorate) {
        session.sendQuorum(isQuorate);
        if (isStopping) {
            if (!isQuorate && settings.needsQuorum() && !settings.isSingleton()) {
                // A unit must not keep its longer timeout without quorum.
                stop(fault.isEmpty() ? StopTimeouts.afterFaultMillis(settings) : warningMillis());
            }
            return;
        }
        session.quorumChanged(isQuorate);
        if (!isQuorate && dependsOnQuorum()) {
            if (isProbed()) {
                owner.statusPublisher().unmonitored(); // Health probes stop, so the watchdog must expect no updates.
            }
            hasLostQuorum = true;
            fail("was stopped because quorum was lost", warningMillis());
        }
    }

    // ---- termination

    private void deadlineExpired() {
        long leftMillis = startDeadlineMillis - time.millis();
        if (isStopping) {
            kill();
        } else if (!wasReady && leftMillis > 0) {
            deadline.start(TimeUnit.MILLISECONDS.toNanos(leftMillis)); // the supervisor was paused
        } else if (isMonitored) {
            startDeadline(settings.intervalMillis());
            failUnlessFrozen("passed no health check for " + settings.intervalMillis() + " ms");
        } else {
            awaitStart();
            failUnlessFrozen(
                    "did not become ready within " + settings.startTimeoutMillis() + " ms" + checks.resultSuffix());
        }
    }

    /** Stops the instance as failed. A frozen one is only reported. */
    void failUnlessFrozen(String reason) {
        noticeUnrequestedExit();
        if (awaitsDescendants) {
            return; // the exit is the fault, and has its own timeout
        }
        if (owner.isFrozen()) {
            failsWhileFrozen = true;
            owner.statusPublisher().recordActivity(); // or the watchdog would reset the machine
        } else {
            // A unit is often a database, which needs a recovery if it is killed during its shutdown.
            long unitMillis = settings.unit().isEmpty() ? 0 : StopTimeouts.afterFaultMillis(settings);
            fail(reason, Math.max(warningMillis(), unitMillis));
        }
    }

    /** Returns the time between the warning signal and SIGKILL, which is one interval in libsam. */
    private long warningMillis() {
        return settings.intervalMillis() > 0 ? settings.intervalMillis() : StopTimeouts.afterFaultMillis(settings);
    }

    /** Sends the warning signal, and kills the process if it does not exit in time. */
    private void fail(String reason, long timeoutMillis) {
        fault = reason;
        stop(timeoutMillis);
    }

    /** Sends the warning signal, and SIGKILL after the timeout. A repeated call can only shorten the timeout. */
    void stop(long timeoutMillis) {
        noticeUnrequestedExit(); // a second signal makes some servers exit without saving
        if (!isStopping) {
            LOG.debug("Sending the warning signal to {}", settings.name());
            guard.signal(settings.warningSignal(), process);
        }
        killAfter(timeoutMillis);
    }

    private void killAfter(long timeoutMillis) {
        long untilNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        if (isStopping && untilNanos - killNanos >= 0) {
            return;
        }
        stopRecord.allow(timeoutMillis, !owner.hasFailed());
        beginStop();
        checks.stop();
        killNanos = untilNanos;
        deadline.start(TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
    }

    private void beginStop() {
        if (!isStopping) {
            isStopping = true;
            context.stateChanged().run();
        }
    }

    void kill() {
        stopRecord.allow(0, false);
        beginStop();
        checks.stop();
        killNanos = loop.nanoTime();
        if (cleanup != null) {
            cleanup.endGrace();
            return;
        }
        guard.signal("KILL", process);
        if (process instanceof ReapedProcess reaped) {
            reaped.stopWaiting();
        } else if (descendantPoll.isRunning()) {
            stopRecord.descendantsKilled();
        }
    }
}
