package carousel.service.sam.internal.application;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.diagnosis.Problem;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.common.log.Futures;
import carousel.service.sam.internal.host.Guard;
import carousel.service.sam.internal.lease.InstanceLease;
import carousel.service.sam.internal.lease.Permit;
import carousel.service.sam.internal.singleton.Availability;
import carousel.service.sam.internal.singleton.LocalState;
import carousel.service.sam.internal.singleton.Progress;
import carousel.service.sam.internal.stop.StopTimeouts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the successive instances of one application according to its settings. Use only on the supervisor's event loop.
 */
public final class SupervisedApplication implements Instance.Owner {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Application settings;
    private final SupervisorContext context;
    private final ApplicationPublisher statusPublisher;
    private final GuardManager guards;
    private final SpareProcess spare;
    private final FailureHistory failures;
    private final Probation probation;
    private final LoopTimer restartTimer;
    private final List<CompletableFuture<Void>> pendingStops = new ArrayList<>();

    private ByteBuffer data;
    private int lastNumber;
    private @Nullable Instance instance;

    /** The state to enter when the stopping instance has exited; null if no stop was requested. */
    private @Nullable State stateAfter;

    /** Whether a start was requested while the instance was stopping. */
    private boolean restartRequested;

    /** The right to run the current instance of a singleton. Each instance needs a new one. */
    private @Nullable Permit permit;

    /** Whether the current instance was stopped for a fault of its node, or marked as failed. */
    private boolean isForcedToStop;

    /** Whether the current instance is stopping, with its planned time, because this node cannot serve it. */
    private boolean isGivingWay;

    /** Whether another node's shutdown is about to end the quorum. */
    private boolean isQuorumEnding;

    /** Whether an administrator has requested one instance of a frozen singleton. */
    private boolean isFrozenStartRequested;

    private Progress polledProgress = Progress.NONE;

    /** Whether the latest attempt could not create a process, and no stop has been requested since. */
    private boolean hasStartFailed;

    public SupervisedApplication(Application settings, SupervisorContext context, ApplicationSnapshot snapshot) {
        this.settings = settings;
        this.context = context;
        this.statusPublisher = new ApplicationPublisher(settings, context);
        this.guards = new GuardManager(settings, context, this::guardLost);
        this.spare = new SpareProcess(settings, context.host());
        this.probation = new Probation(settings, context);
        this.failures = new FailureHistory(settings, probation, snapshot);
        this.restartTimer = context.loop().newTimer(this::relaunch);
        this.data = snapshot.data();
        this.lastNumber = snapshot.number();
        context.newStopRecord(settings.name(), this::killed).checkUnits(); // the guard of a node that has died
    }

    public Application settings() {
        return settings;
    }

    /** Returns the status. {@code placement} is used only for a singleton. */
    public ApplicationStatus status(SingletonStatus placement) {
        // After a pause, the guard has stopped the instance before this event loop handles the exit.
        boolean hasLostLease = permit != null && permit.lease().hasEnded();
        boolean isEnding = hasLostLease
                || (instance != null && (settings.isSingleton() ? instance.isStopping() : instance.hasMainExited()));
        State state = isEnding ? State.STOPPING : statusPublisher.state();
        return new ApplicationStatus(
                settings.name(),
                state == State.STANDBY && !context.isQuorate().getAsBoolean() ? State.WAITING_FOR_QUORUM : state,
                lastNumber,
                instance == null ? 0 : instance.process().pid(),
                guards.pid(),
                failures.restarts(),
                failures.last(),
                settings.user(),
                settings.isSingleton() ? placement : null);
    }

    /** Returns the faults that the state does not show. */
    public List<Problem> problems() {
        return instance == null ? List.of() : instance.problems();
    }

    /** The numbers begin again at 1 after the highest, because 0 stands for no instance. */
    private int nextNumber() {
        return lastNumber % Integer.MAX_VALUE + 1;
    }

    public boolean hasInstance() {
        return instance != null;
    }

    /** Returns whether the instance has become ready, and is not stopping. */
    public boolean isServing() {
        return wasReady() && !isStopping();
    }

    public boolean wasReady() {
        return instance != null && instance.wasReady();
    }

    public boolean cannotBecomeReady() {
        return instance != null && instance.cannotBecomeReady();
    }

    public boolean isStopping() {
        return instance != null && instance.isStopping();
    }

    @Override
    public boolean hasFailed() {
        return instance != null && (isForcedToStop || instance.hasFailed() || (isGivingWay && instance.isStuck()));
    }

    /** Returns whether the stopping instance has survived SIGKILL or an unmount. */
    public boolean isStuck() {
        return instance != null && instance.isStuck();
    }

    /** Returns a note while a planned stop may still end with a kill. */
    public List<Problem> stopNotes() {
        return instance == null ? List.of() : instance.stopNotes();
    }

    // ---- requests and events

    /** Checks the processes. Call it once per second. */
    public void poll() {
        guards.poll();
        if (instance != null) {
            instance.poll();
        }
        Progress now = settings.isSingleton() ? progress("") : Progress.NONE;
        if (!now.equals(polledProgress)) { // an instance can fail or get stuck without a change of the state
            polledProgress = now;
            context.stateChanged().run();
        }
    }

    /** Tries again without a delay if the latest start has failed, for example because the program was missing. */
    public void retryFailedStart() {
        if (hasStartFailed) {
            start();
        }
    }

    /** Starts the application unless it is running. If it is stopping, it restarts after its exit. */
    public void start() {
        if (stateAfter != null) {
            restartRequested = true;
        } else if (instance == null) {
            restartTimer.cancel();
            failures.startRequested();
            launch();
        }
    }

    /** Stops the application. The future completes when all its processes have exited. */
    public CompletableFuture<Void> stop() {
        return stopWithin(Long.MAX_VALUE);
    }

    /** Stops the application and starts it again. The future completes when the old processes have exited. */
    public CompletableFuture<Void> restart() {
        CompletableFuture<Void> stopped = stop();
        start();
        return stopped;
    }

    /** Stops the application with this timeout or the configured one, whichever is shorter. */
    public CompletableFuture<Void> stopWithin(long millis) {
        return terminate(State.STOPPED, millis);
    }

    /** Kills the application without a restart. The future completes when all its processes have exited. */
    public CompletableFuture<Void> markFailed() {
        LOG.warn("{} is marked as failed.", settings.name());
        failures.setLast("was marked as failed");
        isForcedToStop = true;
        return terminate(State.FAILED, 0);
    }

    private CompletableFuture<Void> terminate(State next, long timeoutMillis) {
        restartTimer.cancel();
        restartRequested = false;
        hasStartFailed = false;
        isFrozenStartRequested = false;
        Instance present = instance;
        if (present == null) {
            becomeIdle(next);
            return CompletableFuture.completedFuture(null);
        }
        stateAfter = next;
        spare.kill();
        if (timeoutMillis == 0) {
            present.kill();
        } else {
            statusPublisher.setState(State.STOPPING);
            present.stop(Math.min(timeoutMillis, StopTimeouts.plannedMillis(settings)));
        }
        CompletableFuture<Void> end = new CompletableFuture<>();
        pendingStops.add(end);
        return end;
    }

    public void quorumChanged(boolean isQuorate) {
        if (instance != null) {
            instance.quorumChanged(isQuorate);
        } else if (isQuorate && statusPublisher.state() == State.WAITING_FOR_QUORUM) {
            launch();
        }
    }

    /** Returns whether a loss of quorum would stop a running instance. Singletons have their own rules. */
    public boolean dependsOnQuorum() {
        return instance != null && instance.dependsOnQuorum();
    }

    /** Stops an application that needs quorum while it still has the time of a planned stop, or lets it start again. */
    public void setQuorumEnding(boolean isEnding) {
        if (isEnding == isQuorumEnding) {
            return;
        }
        isQuorumEnding = isEnding;
        if (isEnding && dependsOnQuorum() && !isStopping()) {
            LOG.info("Stopping application {}, because the shutdown of another node ends the quorum.", settings.name());
            Futures.logFailureAtDebug(
                    settings.recovery() == Recovery.QUIT ? stop() : restart(), LOG, "Stopping " + settings.name());
        } else if (!isEnding && instance == null && statusPublisher.state() == State.WAITING_FOR_QUORUM) {
            launch();
        }
    }

    public void mapChanged() {
        statusPublisher.writeAll();
    }

    /** Returns the current instance if it has this number, otherwise null. */
    public @Nullable Instance instance(int number) {
        return instance != null && instance.number() == number ? instance : null;
    }

    // ---- singletons

    /** Returns the fencing token of the current instance, or 0. */
    public long fencingToken() {
        return permit == null ? 0 : permit.token();
    }

    /** Returns {@link Permit#resetMillis} of the current instance, or 0. */
    long resetMillis() {
        return permit == null ? 0 : permit.resetMillis();
    }

    @Override
    public boolean isFrozen() {
        return permit != null && permit.isFrozen();
    }

    public boolean isStandby() {
        return statusPublisher.state() == State.STANDBY;
    }

    /** Returns whether the latest failure has ended the restarts on this node, or was one of too many in a row. */
    public boolean hasGivenUp() {
        return failures.hasGivenUp();
    }

    /** Returns whether an instance has failed, and this node is trying again by itself. */
    public boolean isRetrying() {
        return failures.isRetrying();
    }

    /** Requests one instance although the singleton is frozen, unless one is running, or withdraws that request. */
    public void requestFrozenStart(boolean isRequested) {
        isFrozenStartRequested = isRequested && (instance == null || instance.isStopping());
        context.stateChanged().run();
    }

    /** Returns the state of a singleton's instance. {@code pending} describes what it lacks apart from its health. */
    public Progress progress(String pending) {
        String blocker = problems().stream()
                .filter(problem -> instance != null && problem.severity() == Problem.Severity.CRITICAL)
                .map(problem -> problem.message() + " " + problem.advice())
                .findFirst()
                .orElse("");
        long stopMillis = instance != null && instance.stopRecord().hasPlannedTime()
                ? StopTimeouts.plannedMillis(settings)
                : StopTimeouts.afterFaultMillis(settings);
        long restartMillis = stopMillis + settings.startTimeoutMillis() + probation.requiredMillis();
        String failure = cannotUnmount() ? moveFailure() : failures.last();
        return new Progress(phase(), restartMillis, failure, blocker, pending, isFrozenStartRequested);
    }

    private Phase phase() {
        if (instance == null) {
            return Phase.DOWN;
        }
        if (instance.isStopping()) {
            return Phase.STOPPING;
        }
        if (statusPublisher.state() != State.RUNNING || probation.isRunning()) {
            return Phase.STARTING;
        }
        return instance.failsWhileFrozen() ? Phase.UNHEALTHY : Phase.RUNNING;
    }

    public LocalState localState() {
        if (instance != null) {
            return new LocalState(permit == null ? Availability.UNCOORDINATED : Availability.BUSY, false);
        }
        Availability availability = switch (statusPublisher.state()) {
            case STANDBY -> Availability.READY;
            case STOPPED, FAILED -> Availability.UNAVAILABLE;
            default -> {
                if (!settings.isSingleton()) {
                    yield Availability.UNCOORDINATED; // it will start by itself
                }
                yield failures.isCrashLooping() ? Availability.UNAVAILABLE : Availability.BUSY;
            }
        };
        return new LocalState(availability, failures.isCrashLooping());
    }

    /** Starts an instance of a singleton, unless the application is no longer idle. */
    public void granted(Permit next) {
        if (isStandby() && !next.isExpired()) {
            permit = next;
            failures.ownershipGranted();
            isFrozenStartRequested = false;
            launch();
        }
    }

    /** Stops the instance of a singleton within the timeout. This is not a failure, so the node stays a candidate. */
    public void revoked(long timeoutMillis) {
        if (permit != null) {
            isForcedToStop |= timeoutMillis <= InstanceLease.STOP_MILLIS;
            boolean staysCandidate = stateAfter == null || restartRequested;
            stopSingleton(staysCandidate ? null : stateAfter, timeoutMillis);
        }
    }

    /** Returns whether a stop for a move has ended the services, but cannot release a mount. */
    public boolean cannotUnmount() {
        return permit != null
                && stateAfter == State.STANDBY
                && !hasFailed()
                && instance != null
                && instance.blockedUnmount().isPresent();
    }

    /**
     * Starts the stopped parts again if {@link #cannotUnmount} still holds. The permit never ends in between, so the
     * claim, the lease and the watchdog keep covering the mount, even if this start fails.
     */
    public void stay(long token) {
        Instance blocked = instance;
        Permit held = permit;
        if (blocked == null || held == null || held.token() != token || held.isExpired() || !cannotUnmount()) {
            return;
        }
        failures.setLast(moveFailure());
        try {
            Guard guard = guards.getOrStart(held, settings.warningSignal());
            Process process = spare.startInstance(nextNumber(), guard.pid(), held);
            LOG.warn("Singleton {} {}. It starts again on this node.", settings.name(), failures.last());
            blocked.detach();
            stateAfter = null;
            restartRequested = false;
            pendingStops.forEach(end -> end.cancel(false));
            pendingStops.clear();
            supervise(process, guard);
        } catch (IOException e) {
            LOG.error("Singleton {} cannot start again on this node: {}.", settings.name(), e.getMessage());
        }
    }

    private String moveFailure() {
        return UnitProblems.moveFailure(Optional.ofNullable(instance).flatMap(Instance::blockedUnmount));
    }

    /**
     * Stops a singleton so that another node can serve it.
     *
     * @param reason a predicate about this node
     * @param canSave whether the instance can still save its data, and so gets the time of a planned stop
     */
    public void giveWay(String reason, boolean canSave) {
        failures.setLast("gave way, because its node " + reason);
        isGivingWay = true;
        isForcedToStop = !canSave;
        stopSingleton(null, canSave ? Long.MAX_VALUE : StopTimeouts.afterFaultMillis(settings));
    }

    /** Stops the application cleanly and without a restart, because its instance has shown a dangerous set-up. */
    public void reject(String reason) {
        LOG.error("Stopping application {}, because {}.", settings.name(), reason);
        failures.setLast("was stopped, because " + reason);
        Futures.logFailureAtDebug(terminate(State.FAILED, Long.MAX_VALUE), LOG, "Stopping " + settings.name());
    }

    /** Kills a stopping instance that still has the time of a planned stop. */
    public void cutStopShort() {
        if (instance != null && instance.stopRecord().hasPlannedTime()) {
            instance.kill();
        }
    }

    /** Stops the instance as after failed health checks. */
    public void fail(String reason) {
        if (instance != null) {
            instance.failUnlessFrozen(reason);
        }
    }

    private void stopSingleton(@Nullable State requested, long timeoutMillis) {
        Futures.logFailureAtDebug(
                terminate(requested == null ? State.STANDBY : requested, timeoutMillis),
                LOG,
                "Stopping " + settings.name());
    }

    private void closePermit() {
        if (permit != null) {
            permit.close();
            permit = null;
        }
    }

    // ---- handover between supervisors

    /** Releases the instance and its guard without stopping them. This object must not be used afterwards. */
    public ApplicationSnapshot handOver() {
        restartTimer.cancel();
        restartRequested = false;
        spare.kill();
        Instance present = instance;
        instance = null;
        if (present != null) {
            present.detach();
        }
        CorosyncException reason =
                new CorosyncException(CorosyncStatus.LIBRARY, "The supervisor of " + settings.name() + " has stopped.");
        pendingStops.forEach(end -> end.completeExceptionally(reason));
        pendingStops.clear();
        statusPublisher.unmonitored();
        return new ApplicationSnapshot(
                statusPublisher.state(),
                stateAfter,
                statusPublisher.publishedPid(),
                lastNumber,
                data,
                present == null ? null : present.process(),
                guards.handOver(),
                present != null && present.isMonitored(),
                failures.consecutiveFailures(),
                failures.restarts(),
                failures.last());
    }

    /** Takes over the processes and the state of the previous supervisor. */
    public void resume(ApplicationSnapshot snapshot) {
        statusPublisher.resumed(snapshot.state(), snapshot.publishedPid());
        Process process = snapshot.process();
        Process guard = snapshot.guard();
        State after = snapshot.stateAfter();
        Guard resumedGuard = guard == null ? null : guards.resume(guard);
        if (process != null && resumedGuard != null) {
            Instance running = new Instance(settings, context, process, lastNumber, resumedGuard, this);
            instance = running;
            running.resume(snapshot.isMonitored());
            reopenEndpoint();
            if (settings.isSingleton()) {
                stopSingleton(after, 0); // its permit ended with the previous supervisor
            } else if (after != null) {
                Futures.logFailureAtDebug(terminate(after, Long.MAX_VALUE), LOG, "Stopping " + settings.name());
            }
        } else if (process != null) { // the application's guard process died while the supervisor was being replaced
            context.host().killLeftovers(settings.name(), 0);
            if (after == null) {
                relaunch();
            } else {
                becomeIdle(after);
            }
        } else if (snapshot.state() == State.PAUSING) {
            restartTimer.start(TimeUnit.MILLISECONDS.toNanos(failures.delayMillis()));
        }
    }

    private void reopenEndpoint() {
        try {
            context.endpoints().open(settings);
        } catch (IOException e) {
            LOG.error("Application {} cannot reconnect to its supervisor: {}.", settings.name(), e.getMessage());
        }
    }

    // ---- instances

    private void relaunch() {
        failures.restarted();
        launch();
    }

    private void launch() {
        hasStartFailed = false;
        if (settings.isSingleton() && permit == null) {
            statusPublisher.setState(State.STANDBY);
            return;
        }
        try {
            Guard guard = permit == null ? guards.getOrStart() : guards.getOrStart(permit, settings.warningSignal());
            statusPublisher.registered(guard.pid());
            if (settings.needsQuorum() && permit == null && mustWaitForQuorum()) {
                statusPublisher.setState(State.WAITING_FOR_QUORUM);
                return;
            }
            context.endpoints().open(settings);
            context.beforeStart().run();
            supervise(spare.startInstance(nextNumber(), guard.pid(), permit), guard);
        } catch (IOException e) {
            boolean isRevoked = permit != null && permit.isExpired();
            closePermit();
            if (isRevoked) {
                becomeIdle(State.STANDBY);
                return;
            }
            String reason = "cannot be started: " + e.getMessage();
            LOG.warn("{} {}.", settings.name(), reason);
            hasStartFailed = true;
            recover(failures.startFailed(reason));
        }
    }

    /** An application that sends heartbeats waits for quorum itself, but cannot know that quorum is about to end. */
    private boolean mustWaitForQuorum() {
        return isQuorumEnding
                || (!(settings.health() instanceof Health.Heartbeat)
                        && !context.mayStart().getAsBoolean());
    }

    private void supervise(Process process, Guard guard) {
        if (permit != null) {
            permit.onExpiry(() -> guard.killAll(process));
        }
        isForcedToStop = false;
        isGivingWay = false;
        failures.instanceStarted();
        lastNumber = nextNumber();
        statusPublisher.setState(State.STARTING);
        Instance next = new Instance(settings, context, process, lastNumber, guard, this);
        instance = next;
        next.started();
    }

    private void guardLost() {
        spare.kill(); // kill the pre-started spare process, because the next guard process would not watch it
        Instance present = instance;
        if (present != null) {
            LOG.warn(
                    "The guard process of application {} exited unexpectedly. Killing the application.",
                    settings.name());
            present.process().destroyForcibly();
            if (present.hasMainExited()) {
                present.kill();
            }
        }
    }

    @Override
    public void exited(Instance ended) {
        if (!ended.equals(instance)) {
            return;
        }
        instance = null;
        ended.detach();
        probation.cancel();
        if (stateAfter == null && permit != null && guards.hasLostLease(permit)) {
            LOG.warn("Singleton {} was stopped, because this node's lease ended.", settings.name());
            ended.stopRecord().commandExited(settings, ended.process().exitValue());
            stateAfter = State.STANDBY;
        }
        if (stateAfter == null && isFrozen()) {
            LOG.warn("Singleton {} {}. It is frozen, so it is not restarted.", settings.name(), ended.failure());
            stateAfter = State.STANDBY;
        }
        closePermit();
        State next = stateAfter;
        stateAfter = null;
        if (next != null) {
            failures.instanceStopped();
            becomeIdle(next);
        } else if (ended.hasExitedCleanly()) {
            LOG.info("Application {} has exited cleanly.", settings.name());
            becomeIdle(State.STOPPED);
        } else {
            LOG.warn("{} (instance {}) {}.", settings.name(), lastNumber, ended.failure());
            context.host()
                    .lastLines(settings.name())
                    .forEach(line -> LOG.warn("Output of {}: {}", settings.name(), Secrets.mask(line, settings)));
            if (settings.recovery() == Recovery.QUIT && ended.hasStoppedCleanlyWhenWarned()) {
                statusPublisher.unregister();
            }
            String failure = ended.stopRecord().addKillTo(ended.failure());
            recover(failures.instanceFailed(failure, ended.healthyMillis(), ended.hasFinalStatus()));
        }
        List<CompletableFuture<Void>> awaiting = List.copyOf(pendingStops);
        pendingStops.clear();
        awaiting.forEach(end -> end.complete(null));
        if (restartRequested) {
            restartRequested = false;
            start();
        }
    }

    private void recover(OptionalLong restartDelayMillis) {
        if (restartDelayMillis.isEmpty()) {
            becomeIdle(State.FAILED);
            return;
        }
        statusPublisher.setState(State.PAUSING);
        long delayMillis = restartDelayMillis.getAsLong();
        if (delayMillis == 0) {
            relaunch();
        } else {
            restartTimer.start(TimeUnit.MILLISECONDS.toNanos(delayMillis));
        }
    }

    /** Enters a state in which no process of the application runs until a start is requested. */
    private void becomeIdle(State next) {
        statusPublisher.setState(next);
        spare.kill();
        guards.stop();
        context.endpoints().remove(settings.name());
    }

    // ---- callbacks from the instance

    @Override
    public ApplicationPublisher statusPublisher() {
        return statusPublisher;
    }

    @Override
    public long spareId() {
        return spare.pid();
    }

    @Override
    public void instanceReady() {
        statusPublisher.setState(State.RUNNING);
        if (settings.isSingleton()) {
            probation.begin();
        }
        if (settings.hasSpare() && stateAfter == null) {
            spare.prepare(nextNumber(), guards.pid());
        }
    }

    @Override
    public void killed(String predicate) {
        if (stateAfter != State.FAILED || !isForcedToStop) { // "was marked as failed" already means a kill
            failures.killed(predicate);
        }
    }

    @Override
    public void failureRequested() {
        Futures.logFailureAtDebug(markFailed(), LOG, "Killing " + settings.name());
    }

    @Override
    public void store(ByteBuffer newData) {
        data = newData;
    }

    @Override
    public ByteBuffer data() {
        return data;
    }
}
