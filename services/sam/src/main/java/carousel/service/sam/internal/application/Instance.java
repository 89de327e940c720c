package carousel.service.sam.internal.application;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.service.sam.internal.host.Guard;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One process of an application, from its start to its end. To be used on the supervisor's loop. */
public final class Instance {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** After a change of supervisors nobody is overdue before this: connections have to come back first. */
    private static final long RESUME_MILLIS = 5000;

    private static final int PROBES_PER_INTERVAL = 2;

    /** An exit status above it tells the number of a signal. */
    private static final int SIGNAL_STATUS_BASE = 128;

    private static final int MAX_SIGNAL = 64;

    /** CHLD, CONT, STOP, TSTP, TTIN, TTOU, URG and WINCH never terminate a process. */
    private static final Set<Integer> HARMLESS_SIGNALS = Set.of(17, 18, 19, 20, 21, 22, 23, 28);

    private static final String NO_QUORUM = "may not work without quorum";

    /** The application behind it. */
    interface Owner {
        StatusPublisher statusPublisher();

        /** It works. */
        void instanceReady();

        /** It wants to be killed for good. */
        void failureRequested();

        void store(ByteBuffer data);

        ByteBuffer data();

        /** Its process is gone. */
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
    private final CompletableFuture<Process> exit;

    private boolean isMonitored;
    private boolean wasReady;
    private boolean isStopping;
    private long killNanos;
    private long probedNanos;

    /** Why it is ended, empty while it is not. */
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
        this.exit = process.onExit();
        guard.guard(process);
        var unused = exit.thenAccept(ended -> context.onLoop(() -> owner.exited(this)));
    }

    /** It was just started. */
    void started() {
        if (settings.health() instanceof Health.Alive) {
            startMonitoring();
            return;
        }
        if (settings.startTimeoutMillis() > 0) {
            deadline.start(TimeUnit.MILLISECONDS.toNanos(settings.startTimeoutMillis()));
        }
        if (isProbed()) {
            probe();
        }
    }

    private boolean isProbed() {
        return !(settings.health() instanceof Health.Alive || settings.health() instanceof Health.Heartbeat);
    }

    /** Another supervisor has started it. */
    void resume(boolean wasMonitored) {
        if (wasMonitored) {
            startMonitoring();
            resetDeadline(Math.max(settings.intervalMillis(), RESUME_MILLIS));
        }
        if (isProbed()) {
            probe();
        }
    }

    /** Leaves the process to another supervisor, or to nobody when it is gone; nothing of this one hangs on it from now on. */
    void detach() {
        isStopping = true;
        exit.cancel(false);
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

    /** Whether the process, which is gone, went as it may: nobody had to end it, and it was not at work. */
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

    /** Whether the process, which is gone, has asked not to be started again. What it answers to a signal of its supervisor is no wish. */
    boolean hasFinalStatus() {
        return fault.isEmpty() && settings.restarts().finalStatuses().contains(process.exitValue());
    }

    /** Why the process, which is gone, has failed. */
    String failure() {
        if (!fault.isEmpty()) {
            return fault;
        }
        int status = process.exitValue();
        int signal = status - SIGNAL_STATUS_BASE;
        // Java reports a signal as such a status, so an exit with the same number cannot be distinguished.
        return signal > 0 && signal <= MAX_SIGNAL && !HARMLESS_SIGNALS.contains(signal)
                ? "was killed by signal " + signal
                : "ended with status " + status;
    }

    /**
     * Returns whether the process, which is gone, responded to its warning signal with a clean stop. libsam does not
     * report a failure to the watchdog after {@code sam_stop}. For an application without that call, the equivalent is
     * status 0 after a loss of quorum.
     */
    boolean hasStoppedCleanlyWhenWarned() {
        return settings.health() instanceof Health.Heartbeat
                ? !fault.isEmpty() && wasReady && !isMonitored
                : fault.equals(NO_QUORUM) && process.exitValue() == 0;
    }

    // ---- signs of health

    /** It works from now on, and is watched. */
    void startMonitoring() {
        isMonitored = true;
        wasReady = true;
        owner.instanceReady();
        deadline.cancel();
        resetDeadline(settings.intervalMillis());
    }

    /** It has come as far as it can without quorum. */
    void awaitQuorum() {
        deadline.cancel();
        owner.statusPublisher().setState(State.WAITING_FOR_QUORUM);
    }

    /** It is not watched any more; one that was told to end still has to, and one that has ended has nothing to say about the next. */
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
        var unused = context.probes()
                .check(settings, guard.pid())
                .exceptionally(failure -> false)
                .thenAccept(isHealthy -> context.onLoop(() -> probed(isHealthy)));
    }

    private void probed(boolean isHealthy) {
        if (isStopping) {
            return;
        }
        if (isHealthy) {
            owner.statusPublisher().recordActivity();
            if (isMonitored) {
                beat();
            } else {
                startMonitoring();
            }
        }
        // from question to question: a slow answer leaves time for the next one
        long periodNanos = TimeUnit.MILLISECONDS.toNanos(settings.intervalMillis()) / PROBES_PER_INTERVAL;
        nextProbe.start(Math.max(0, probedNanos + periodNanos - loop.nanoTime()));
    }

    void quorumChanged(boolean isQuorate) {
        if (isStopping) {
            return;
        }
        session.quorumChanged(isQuorate);
        boolean isAffected = isMonitored || !(settings.health() instanceof Health.Heartbeat);
        if (!isQuorate && settings.needsQuorum() && isAffected) {
            if (isProbed()) {
                owner.statusPublisher().unmonitored(); // The probes end here.
            }
            fail(NO_QUORUM);
        }
    }

    // ---- its end

    private void deadlineExpired() {
        if (isStopping) {
            kill();
        } else {
            fail(
                    wasReady
                            ? "gave no sign of health for " + settings.intervalMillis() + " ms"
                            : "did not work within " + settings.startTimeoutMillis() + " ms");
        }
    }

    /** Warns it, and kills it when that has no effect. */
    private void fail(String reason) {
        fault = reason;
        stop(settings.intervalMillis() > 0 ? settings.intervalMillis() : settings.stopTimeoutMillis());
    }

    /** Tells it to end, and kills it when it has not after so long; told again, the shorter time holds. */
    void stop(long timeoutMillis) {
        long untilNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        if (isStopping && untilNanos - killNanos >= 0) {
            return;
        }
        if (!isStopping) {
            LOG.debug("{} is told to end", settings.name());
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
