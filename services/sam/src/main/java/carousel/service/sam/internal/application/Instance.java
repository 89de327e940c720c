package carousel.service.sam.internal.application;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.service.sam.internal.host.Guard;
import carousel.text.log.Futures;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One process of an application, from its start to its exit. Use only on the supervisor's event loop. */
public final class Instance {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** The minimum health check timeout after the supervisor was replaced, so that the process can reconnect. */
    private static final long RESUME_MILLIS = 5000;

    private static final int PROBES_PER_INTERVAL = 2;

    /** Java reports a process that was killed by signal N with the exit status 128 + N. */
    private static final int SIGNAL_STATUS_BASE = 128;

    private static final int MAX_SIGNAL = 64;

    /** CHLD, CONT, STOP, TSTP, TTIN, TTOU, URG and WINCH never terminate a process. */
    private static final Set<Integer> HARMLESS_SIGNALS = Set.of(17, 18, 19, 20, 21, 22, 23, 28);

    private static final String NO_QUORUM = "was stopped because quorum was lost";

    /** The application that this instance belongs to. */
    interface Owner {
        ApplicationPublisher statusPublisher();

        void instanceReady();

        /** Returns whether an administrator works on the instance, so that failed health checks must not stop it. */
        boolean isFrozen();

        /** Called when the instance requests to be killed without a restart. */
        void failureRequested();

        void store(ByteBuffer data);

        ByteBuffer data();

        /** Called when the process has exited. */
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
    private final LoopTimer nextProbe;
    private final long startedNanos;
    private final ExitWatch exit;

    private boolean isMonitored;
    private boolean wasReady;
    private boolean isStopping;
    private long killNanos;
    private long probedNanos;
    private boolean isProbing;
    private String checkProblem = "";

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
        this.nextProbe = loop.newTimer(this::probe);
        this.startedNanos = loop.nanoTime();
        guard.guard(process);
        this.exit = new ExitWatch(process, context, () -> owner.exited(this));
    }

    /** Notices an exit that the JDK has not reported. */
    void poll() {
        exit.poll();
    }

    /** Starts the health checks and the start timeout of a new process. */
    void started() {
        if (settings.health() instanceof Health.Alive) {
            startMonitoring();
            return;
        }
        awaitStart();
        if (isProbed()) {
            probe();
        }
    }

    private void awaitStart() {
        if (settings.startTimeoutMillis() > 0) {
            deadline.start(TimeUnit.MILLISECONDS.toNanos(settings.startTimeoutMillis()));
        }
    }

    private boolean isProbed() {
        return !(settings.health() instanceof Health.Alive || settings.health() instanceof Health.Heartbeat);
    }

    /** Resumes monitoring a process that the previous supervisor started. */
    void resume(boolean wasMonitored) {
        if (wasMonitored) {
            startMonitoring();
            resetDeadline(Math.max(settings.intervalMillis(), RESUME_MILLIS));
        }
        if (isProbed()) {
            probe();
        }
    }

    /** Cancels all timers and callbacks, after the process has exited or before the supervisor is replaced. */
    void detach() {
        isStopping = true;
        exit.close();
        deadline.cancel();
        nextProbe.cancel();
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

    boolean isStopping() {
        return isStopping;
    }

    long ranMillis() {
        return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - startedNanos);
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
        if (!fault.isEmpty()) {
            return fault;
        }
        int status = process.exitValue();
        int signal = status - SIGNAL_STATUS_BASE;
        // Java reports death by signal N as status 128 + N, so a normal exit with that status looks the same.
        return signal > 0 && signal <= MAX_SIGNAL && !HARMLESS_SIGNALS.contains(signal)
                ? "was killed by signal " + signal
                : "exited with status " + status;
    }

    /**
     * Returns whether the process stopped cleanly after its warning signal, in which case no failure is reported to the
     * watchdog. As in libsam, an application that sends heartbeats must have called {@code sam_stop}. Any other
     * application must have been stopped for loss of quorum and have exited with status 0.
     */
    boolean hasStoppedCleanlyWhenWarned() {
        return settings.health() instanceof Health.Heartbeat
                ? !fault.isEmpty() && wasReady && !isMonitored
                : fault.equals(NO_QUORUM) && process.exitValue() == 0;
    }

    // ---- health checks

    /** Marks the instance as ready and starts its health deadline. */
    void startMonitoring() {
        isMonitored = true;
        wasReady = true;
        owner.instanceReady();
        deadline.cancel();
        resetDeadline(settings.intervalMillis());
    }

    /** Suspends the start timeout while the instance waits for quorum. */
    void awaitQuorum() {
        deadline.cancel();
        owner.statusPublisher().setState(State.WAITING_FOR_QUORUM);
    }

    /** Stops health monitoring. If the instance is already stopping, its kill timer and state are left alone. */
    void stopMonitoring() {
        isMonitored = false;
        if (isStopping) {
            owner.statusPublisher().unmonitored();
        } else {
            deadline.cancel();
            owner.statusPublisher().setState(State.STARTING);
        }
    }

    void beat() {
        if (isMonitored && !isStopping) {
            resetDeadline(settings.intervalMillis());
        }
    }

    private void resetDeadline(long millis) {
        if (settings.intervalMillis() > 0) {
            deadline.start(TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    private void probe() {
        probedNanos = loop.nanoTime();
        isProbing = true;
        Futures.whenDone(
                context.probes().check(settings, guard.pid()),
                LOG,
                "Handling a health check",
                (isHealthy, failure) -> context.onLoop(() -> probed(failure == null && isHealthy, failure)));
    }

    /** Returns why the node could not run the latest health check, or an empty string if it could. */
    String checkProblem() {
        return checkProblem;
    }

    /** Extends the deadline, because a check that did not run shows nothing about the application. */
    private void checkNotRun(String reason) {
        boolean isNew = checkProblem.isEmpty();
        checkProblem = Secrets.mask(reason, settings);
        if (isNew) {
            LOG.warn(
                    "Cannot run the health check of {}: {}. The application keeps running unchecked.",
                    settings.name(),
                    checkProblem);
        }
        owner.statusPublisher().recordActivity(); // or the watchdog would reset the machine
        if (isMonitored) {
            beat();
        } else {
            awaitStart();
        }
    }

    private void probed(boolean isHealthy, @Nullable Throwable failure) {
        if (isStopping) {
            return;
        }
        isProbing = false;
        if (failure != null) {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            checkNotRun(Objects.toString(cause.getMessage(), cause.toString()));
        } else if (!checkProblem.isEmpty()) {
            checkProblem = "";
            LOG.info("The health check of {} runs again.", settings.name());
        }
        if (isHealthy) {
            owner.statusPublisher().recordActivity();
            if (isMonitored) {
                beat();
            } else {
                startMonitoring();
            }
        }
        // The period is measured between the starts of two probes, so that a slow probe does not delay the next one.
        long periodNanos = TimeUnit.MILLISECONDS.toNanos(settings.intervalMillis()) / PROBES_PER_INTERVAL;
        nextProbe.start(Math.max(0, probedNanos + periodNanos - loop.nanoTime()));
    }

    /** Applies the quorum. It is also called for each renewal of the lease. */
    void quorumChanged(boolean isQuorate) {
        session.sendQuorum(isQuorate);
        if (isStopping) {
            return;
        }
        session.quorumChanged(isQuorate);
        boolean isAffected = isMonitored || !(settings.health() instanceof Health.Heartbeat);
        if (!isQuorate && settings.needsQuorum() && isAffected) {
            if (isProbed()) {
                owner.statusPublisher().unmonitored(); // Health probes stop, so the watchdog must expect no updates.
            }
            fail(NO_QUORUM);
        }
    }

    // ---- termination

    private void deadlineExpired() {
        if (isStopping) {
            kill();
        } else if (owner.isFrozen()) {
            owner.statusPublisher().recordActivity(); // or the watchdog would reset the machine
            deadline.start(TimeUnit.MILLISECONDS.toNanos(
                    wasReady ? settings.intervalMillis() : settings.startTimeoutMillis()));
        } else if (isProbing && context.probes().isWaitingForThread()) {
            checkNotRun("the node cannot start a thread");
        } else {
            fail(
                    wasReady
                            ? "passed no health check for " + settings.intervalMillis() + " ms"
                            : "did not become ready within " + settings.startTimeoutMillis() + " ms");
        }
    }

    /** Sends the warning signal, and kills the process if it does not exit in time. */
    private void fail(String reason) {
        fault = reason;
        stop(settings.intervalMillis() > 0 ? settings.intervalMillis() : settings.stopTimeoutMillis());
    }

    /** Sends the warning signal, and SIGKILL after the timeout. A repeated call can only shorten the timeout. */
    void stop(long timeoutMillis) {
        long untilNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        if (isStopping && untilNanos - killNanos >= 0) {
            return;
        }
        if (!isStopping) {
            LOG.debug("Sending the warning signal to {}", settings.name());
            guard.signal(settings.warningSignal(), process);
        }
        isStopping = true;
        killNanos = untilNanos;
        deadline.start(TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
    }

    void kill() {
        isStopping = true;
        killNanos = loop.nanoTime();
        guard.signal("KILL", process);
    }
}
