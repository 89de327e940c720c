package carousel.service.sam.internal.application;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.Life.Cause;
import carousel.service.sam.internal.application.Life.HandedOver;
import carousel.service.sam.internal.application.Life.Idle;
import carousel.service.sam.internal.application.Life.Running;
import carousel.service.sam.internal.application.Life.Stopping;
import carousel.service.sam.internal.application.Life.WithInstance;
import carousel.service.sam.internal.host.Guard;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import carousel.service.sam.internal.singleton.lease.Permit;
import carousel.service.sam.internal.singleton.placement.Availability;
import carousel.service.sam.internal.singleton.placement.LocalState;
import carousel.service.sam.internal.singleton.placement.Progress;
import carousel.service.sam.internal.stop.StopTimeouts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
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
    private final Runnable entered;
    private final ApplicationPublisher statusPublisher;
    private final GuardManager guards;
    private final SpareProcess spare;
    private final FailureHistory failures;
    private final Probation probation;
    private final LoopTimer restartTimer;
    private final List<CompletableFuture<Void>> pendingStops = new ArrayList<>();

    /** Only {@link #enter} changes it. */
    private Life life = new Idle(State.STOPPED);

    private ByteBuffer data;
    private int lastNumber;

    /** The right to run the current instance of a singleton. Each instance needs a new one. */
    private @Nullable Permit permit;

    /** Whether another node's shutdown is about to end the quorum. */
    private boolean isQuorumEnding;

    /** Whether an administrator has requested one instance of a frozen singleton. */
    private boolean isFrozenStartRequested;

    private Progress polledProgress = Progress.NONE;

    /** @param entered called after each change of the state, which may have started or ended processes */
    public SupervisedApplication(
            Application settings, SupervisorContext context, ApplicationSnapshot snapshot, Runnable entered) {
        this.entered = entered;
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
        context.newStopRecord(settings.name(), failures::killed).checkUnits(); // the guard of a node that has died
    }

    public Application settings() {
        return settings;
    }

    /** Changes the state, and publishes it. */
    private void enter(Life next) {
        // A kill and a handover keep the shown state. Writing it again would make the watchdog expect updates.
        boolean keepsKeys = (next instanceof Stopping || next instanceof HandedOver) && next.state() == life.state();
        life = next;
        restartTimer.cancel();
        if (!keepsKeys) {
            statusPublisher.publish(next.state());
        }
        entered.run();
        context.stateChanged().run();
    }

    private Optional<Instance> instance() {
        return life instanceof WithInstance present ? Optional.of(present.instance()) : Optional.empty();
    }

    private boolean instanceIs(Predicate<Instance> condition) {
        return life instanceof WithInstance present && condition.test(present.instance());
    }

    private boolean isIdleIn(State state) {
        return life instanceof Idle idle && idle.state() == state;
    }

    /** Returns the status. {@code placement} is used only for a singleton. */
    public ApplicationStatus status(SingletonStatus placement) {
        // After a pause, the guard has stopped the instance before this event loop handles the exit.
        boolean hasLostLease = permit != null && permit.lease().hasEnded();
        boolean isEnding =
                hasLostLease || (settings.isSingleton() ? isStopping() : instanceIs(Instance::hasMainExited));
        State state = isEnding ? State.STOPPING : life.state();
        return new ApplicationStatus(
                settings.name(),
                state == State.STANDBY && !context.isQuorate().getAsBoolean() ? State.WAITING_FOR_QUORUM : state,
                lastNumber,
                instance().map(present -> present.process().pid()).orElse(0L),
                guards.pid(),
                failures.restarts(),
                failures.last(),
                settings.user(),
                settings.isSingleton() ? placement : null);
    }

    /** Returns the faults that the state does not show. */
    public List<Problem> problems() {
        return instance().map(Instance::problems).orElse(List.of());
    }

    /** The numbers begin again at 1 after the highest, because 0 stands for no instance. */
    private int nextNumber() {
        return lastNumber % Integer.MAX_VALUE + 1;
    }

    public boolean hasInstance() {
        return life instanceof WithInstance;
    }

    /** Returns whether the instance has become ready, and is not stopping. */
    public boolean isServing() {
        return wasReady() && !isStopping();
    }

    public boolean wasReady() {
        return instanceIs(Instance::wasReady);
    }

    public boolean cannotBecomeReady() {
        return instanceIs(Instance::cannotBecomeReady);
    }

    public boolean isStopping() {
        return instanceIs(Instance::isStopping);
    }

    @Override
    public boolean hasFailed() {
        return instanceIs(Instance::hasFailed)
                || switch (cause()) {
                    case PLANNED -> false;
                    case GIVING_WAY -> isStuck();
                    case FORCED -> true;
                };
    }

    private Cause cause() {
        return life instanceof Stopping stopping ? stopping.cause() : Cause.PLANNED;
    }

    /** Returns whether the stopping instance has survived SIGKILL or an unmount. */
    public boolean isStuck() {
        return instanceIs(Instance::isStuck);
    }

    /** Returns a note while a planned stop may still end with a kill. */
    public List<Problem> stopNotes() {
        return instance().map(Instance::stopNotes).orElse(List.of());
    }

    // ---- requests and events

    /** Returns whether the application has an instance or a guard. A spare process has a guard too. */
    public boolean hasProcesses() {
        return hasInstance() || guards.pid() != 0;
    }

    /** Checks the processes. Call it once per second while {@link #hasProcesses}. */
    public void poll() {
        guards.poll();
        instance().ifPresent(Instance::poll);
        Progress now = settings.isSingleton() ? progress("") : Progress.NONE;
        if (!now.equals(polledProgress)) { // an instance can fail or get stuck without a change of the state
            polledProgress = now;
            context.stateChanged().run();
        }
    }

    /** Tries again without a delay if the latest start has failed, for example because the program was missing. */
    public void retryFailedStart() {
        if (life instanceof Idle idle && idle.hasStartFailed()) {
            start();
        }
    }

    /** Starts the application unless it is running. If it is stopping, it restarts after its exit. */
    public void start() {
        if (life instanceof Stopping stopping) {
            enter(stopping.withRestart());
        } else if (life instanceof Idle) {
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
        return terminate(Cause.PLANNED, State.STOPPED, millis);
    }

    /** Kills the application without a restart. The future completes when all its processes have exited. */
    public CompletableFuture<Void> markFailed() {
        LOG.warn("{} is marked as failed.", settings.name());
        failures.setLast("was marked as failed");
        return terminate(Cause.FORCED, State.FAILED, 0);
    }

    /** Requests a stop. A repeated request replaces the next state, and withdraws a restart. */
    private CompletableFuture<Void> terminate(Cause cause, State next, long timeoutMillis) {
        isFrozenStartRequested = false;
        if (!(life instanceof WithInstance present)) {
            becomeIdle(new Idle(next));
            return CompletableFuture.completedFuture(null);
        }
        Instance instance = present.instance();
        boolean isKill = timeoutMillis == 0;
        spare.kill();
        enter(new Stopping(isKill ? life.state() : State.STOPPING, instance, cause.worse(cause()), next, false));
        if (isKill) {
            instance.kill();
        } else {
            instance.stop(Math.min(timeoutMillis, StopTimeouts.plannedMillis(settings)));
        }
        CompletableFuture<Void> end = new CompletableFuture<>();
        pendingStops.add(end);
        return end;
    }

    /** Requests a stop for which no caller waits. */
    private void beginStop(Cause cause, State next, long timeoutMillis) {
        Futures.logFailureAtDebug(terminate(cause, next, timeoutMillis), LOG, "Stopping " + settings.name());
    }

    public void quorumChanged(boolean isQuorate) {
        if (life instanceof WithInstance present) {
            present.instance().quorumChanged(isQuorate);
        } else if (isQuorate && isIdleIn(State.WAITING_FOR_QUORUM)) {
            launch();
        }
    }

    /** Returns whether a loss of quorum would stop a running instance. Singletons have their own rules. */
    public boolean dependsOnQuorum() {
        return instanceIs(Instance::dependsOnQuorum);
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
        } else if (!isEnding && isIdleIn(State.WAITING_FOR_QUORUM)) {
            launch();
        }
    }

    public void mapChanged() {
        statusPublisher.writeAll();
    }

    /** Returns the current instance if it has this number, otherwise null. */
    public @Nullable Instance instance(int number) {
        return instance().filter(present -> present.number() == number).orElse(null);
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
        return isIdleIn(State.STANDBY);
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
        isFrozenStartRequested = isRequested && (!hasInstance() || isStopping());
        context.stateChanged().run();
    }

    /** Returns the state of a singleton's instance. {@code pending} describes what it lacks apart from its health. */
    public Progress progress(String pending) {
        String blocker = problems().stream()
                .filter(problem -> problem.severity() == Problem.Severity.CRITICAL)
                .map(problem -> problem.message() + " " + problem.advice())
                .findFirst()
                .orElse("");
        long stopMillis =
                hasPlannedTime() ? StopTimeouts.plannedMillis(settings) : StopTimeouts.afterFaultMillis(settings);
        long restartMillis = stopMillis + settings.startTimeoutMillis() + probation.requiredMillis();
        String failure = cannotUnmount() ? moveFailure() : failures.last();
        return new Progress(phase(), restartMillis, failure, blocker, pending, isFrozenStartRequested);
    }

    private boolean hasPlannedTime() {
        return instanceIs(present -> present.stopRecord().hasPlannedTime());
    }

    private Phase phase() {
        if (!hasInstance()) {
            return Phase.DOWN;
        }
        if (isStopping()) {
            return Phase.STOPPING;
        }
        if (life.state() != State.RUNNING || probation.isRunning()) {
            return Phase.STARTING;
        }
        return instanceIs(Instance::failsWhileFrozen) ? Phase.UNHEALTHY : Phase.RUNNING;
    }

    public LocalState localState() {
        if (hasInstance()) {
            return new LocalState(permit == null ? Availability.UNCOORDINATED : Availability.BUSY, false);
        }
        Availability availability = switch (life.state()) {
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
            Cause cause = timeoutMillis <= InstanceLease.STOP_MILLIS ? Cause.FORCED : Cause.PLANNED;
            State next = life instanceof Stopping stopping && !stopping.restarts() ? stopping.next() : State.STANDBY;
            beginStop(cause, next, timeoutMillis);
        }
    }

    /** Returns whether a stop for a move has ended the services, but cannot release a mount. */
    public boolean cannotUnmount() {
        return permit != null
                && life instanceof Stopping stopping
                && stopping.next() == State.STANDBY
                && !hasFailed()
                && stopping.instance().blockedUnmount().isPresent();
    }

    /**
     * Starts the stopped parts again if {@link #cannotUnmount} still holds. The permit never ends in between, so the
     * claim, the lease and the watchdog keep covering the mount, even if this start fails.
     */
    public void stay(long token) {
        Permit held = permit;
        if (held == null || held.token() != token || held.isExpired() || !cannotUnmount()) {
            return;
        }
        failures.setLast(moveFailure());
        try {
            Guard guard = guards.getOrStart(held, settings.warningSignal());
            Process process = spare.startInstance(nextNumber(), guard.pid(), held);
            LOG.warn("Singleton {} {}. It starts again on this node.", settings.name(), failures.last());
            instance().ifPresent(Instance::detach);
            pendingStops.forEach(end -> end.cancel(false));
            pendingStops.clear();
            supervise(process, guard);
        } catch (IOException e) {
            LOG.error("Singleton {} cannot start again on this node: {}.", settings.name(), e.getMessage());
        }
    }

    private String moveFailure() {
        return UnitProblems.moveFailure(instance().flatMap(Instance::blockedUnmount));
    }

    /**
     * Stops a singleton so that another node can serve it.
     *
     * @param reason a predicate about this node
     * @param canSave whether the instance can still save its data, and so gets the time of a planned stop
     */
    public void giveWay(String reason, boolean canSave) {
        failures.setLast("gave way, because its node " + reason);
        if (canSave) {
            beginStop(Cause.GIVING_WAY, State.STANDBY, Long.MAX_VALUE);
        } else {
            beginStop(Cause.FORCED, State.STANDBY, StopTimeouts.afterFaultMillis(settings));
        }
    }

    /** Stops the application cleanly and without a restart, because its instance has shown a dangerous set-up. */
    public void reject(String reason) {
        LOG.error("Stopping application {}, because {}.", settings.name(), reason);
        failures.setLast("was stopped, because " + reason);
        beginStop(Cause.PLANNED, State.FAILED, Long.MAX_VALUE);
    }

    /** Kills a stopping instance that still has the time of a planned stop. */
    public void cutStopShort() {
        if (hasPlannedTime()) {
            instance().ifPresent(Instance::kill);
        }
    }

    /** Stops the instance as after failed health checks. */
    public void fail(String reason) {
        instance().ifPresent(present -> present.failUnlessFrozen(reason));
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
        Optional<Instance> instance = instance();
        State stateAfter = life instanceof Stopping stopping ? stopping.next() : null;
        spare.kill();
        enter(new HandedOver(life.state()));
        instance.ifPresent(Instance::detach);
        CorosyncException reason =
                new CorosyncException(CorosyncStatus.LIBRARY, "The supervisor of " + settings.name() + " has stopped.");
        pendingStops.forEach(end -> end.completeExceptionally(reason));
        pendingStops.clear();
        statusPublisher.unmonitored();
        return new ApplicationSnapshot(
                life.state(),
                stateAfter,
                statusPublisher.publishedPid(),
                lastNumber,
                data,
                instance.map(Instance::process).orElse(null),
                guards.handOver(),
                instance.filter(Instance::isMonitored).isPresent(),
                failures.consecutiveFailures(),
                failures.restarts(),
                failures.last());
    }

    /** Takes over the processes and the state of the previous supervisor. */
    public void resume(ApplicationSnapshot snapshot) {
        statusPublisher.resumed(snapshot.publishedPid());
        Process process = snapshot.process();
        Process guard = snapshot.guard();
        State after = snapshot.stateAfter();
        Guard resumedGuard = guard == null ? null : guards.resume(guard);
        if (process != null && resumedGuard != null) {
            Instance running = new Instance(settings, context, process, lastNumber, resumedGuard, this);
            enter(new Running(snapshot.state(), running));
            running.resume(snapshot.isMonitored());
            reopenEndpoint();
            if (settings.isSingleton()) {
                // Its permit ended with the previous supervisor.
                beginStop(Cause.PLANNED, after == null ? State.STANDBY : after, 0);
            } else if (after != null) {
                beginStop(Cause.PLANNED, after, Long.MAX_VALUE);
            }
        } else if (process != null) { // the application's guard process died while the supervisor was being replaced
            context.host().killLeftovers(settings.name(), 0);
            if (after == null) {
                relaunch();
            } else {
                becomeIdle(new Idle(after));
            }
        } else {
            enter(new Idle(snapshot.state()));
            if (snapshot.state() == State.PAUSING) {
                restartTimer.start(TimeUnit.MILLISECONDS.toNanos(failures.delayMillis()));
            }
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
        if (settings.isSingleton() && permit == null) {
            enter(new Idle(State.STANDBY));
            return;
        }
        try {
            Guard guard = permit == null ? guards.getOrStart() : guards.getOrStart(permit, settings.warningSignal());
            statusPublisher.registered(guard.pid());
            if (settings.needsQuorum() && permit == null && mustWaitForQuorum()) {
                enter(new Idle(State.WAITING_FOR_QUORUM));
                return;
            }
            context.endpoints().open(settings);
            context.beforeStart().run();
            supervise(spare.startInstance(nextNumber(), guard.pid(), permit), guard);
        } catch (IOException e) {
            boolean isRevoked = permit != null && permit.isExpired();
            closePermit();
            if (isRevoked) {
                becomeIdle(new Idle(State.STANDBY));
                return;
            }
            String reason = "cannot be started: " + e.getMessage();
            LOG.warn("{} {}.", settings.name(), reason);
            recover(failures.startFailed(reason), true);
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
        failures.instanceStarted();
        lastNumber = nextNumber();
        Instance next = new Instance(settings, context, process, lastNumber, guard, this);
        enter(new Running(State.STARTING, next));
        next.started();
    }

    private void guardLost() {
        spare.kill(); // kill the pre-started spare process, because the next guard process would not watch it
        if (life instanceof WithInstance guarded) {
            Instance present = guarded.instance();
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
        if (!instanceIs(ended::equals)) {
            return;
        }
        ended.detach();
        probation.cancel();
        boolean restarts = life instanceof Stopping stopping && stopping.restarts();
        Optional<State> next = stateAfterStop(ended);
        closePermit();
        if (next.isPresent()) {
            failures.instanceStopped();
            becomeIdle(new Idle(next.get()));
        } else if (ended.hasExitedCleanly()) {
            LOG.info("Application {} has exited cleanly.", settings.name());
            becomeIdle(new Idle(State.STOPPED));
        } else {
            failed(ended);
        }
        Life reached = life;
        List<CompletableFuture<Void>> awaiting = List.copyOf(pendingStops);
        pendingStops.clear();
        awaiting.forEach(end -> end.complete(null));
        if (restarts && life.equals(reached)) { // a callback may have replaced the application
            start();
        }
    }

    /** Returns the next state if the exit is not the application's own doing, or must be left alone. */
    private Optional<State> stateAfterStop(Instance ended) {
        if (life instanceof Stopping stopping) {
            return Optional.of(stopping.next());
        }
        if (permit != null && guards.hasLostLease(permit)) {
            LOG.warn("Singleton {} was stopped, because this node's lease ended.", settings.name());
            ended.stopRecord().commandExited(settings, ended.process().exitValue());
            return Optional.of(State.STANDBY);
        }
        if (isFrozen()) {
            LOG.warn("Singleton {} {}. It is frozen, so it is not restarted.", settings.name(), ended.failure());
            return Optional.of(State.STANDBY);
        }
        return Optional.empty();
    }

    private void failed(Instance ended) {
        LOG.warn("{} (instance {}) {}.", settings.name(), lastNumber, ended.failure());
        context.host()
                .lastLines(settings.name())
                .forEach(line -> LOG.warn("Output of {}: {}", settings.name(), Secrets.mask(line, settings)));
        if (settings.recovery() == Recovery.QUIT && ended.hasStoppedCleanlyWhenWarned()) {
            statusPublisher.unregister();
        }
        String failure = ended.stopRecord().addKillTo(ended.failure());
        recover(failures.instanceFailed(failure, ended.healthyMillis(), ended.hasFinalStatus()), false);
    }

    private void recover(OptionalLong restartDelayMillis, boolean hasStartFailed) {
        if (restartDelayMillis.isEmpty()) {
            becomeIdle(new Idle(State.FAILED, hasStartFailed));
            return;
        }
        enter(new Idle(State.PAUSING, hasStartFailed));
        long delayMillis = restartDelayMillis.getAsLong();
        if (delayMillis == 0) {
            relaunch();
        } else {
            restartTimer.start(TimeUnit.MILLISECONDS.toNanos(delayMillis));
        }
    }

    /** Enters a state in which no process of the application runs until a start is requested. */
    private void becomeIdle(Idle next) {
        enter(next);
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
    public void instanceEntered(State state) {
        if (!(life instanceof Running running)) {
            return;
        }
        enter(new Running(state, running.instance()));
        if (state != State.RUNNING) {
            return;
        }
        if (settings.isSingleton()) {
            probation.begin();
        }
        if (settings.hasSpare()) {
            spare.prepare(nextNumber(), guards.pid());
        }
    }

    @Override
    public void killed(String predicate) {
        boolean isMarkedAsFailed = life instanceof Stopping stopping
                && stopping.next() == State.FAILED
                && stopping.cause() == Cause.FORCED;
        if (!isMarkedAsFailed) { // "was marked as failed" already means a kill
            failures.killed(predicate);
        }
        if (life instanceof Idle) {
            context.stateChanged().run(); // its leftover units were killed, and no poll may follow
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
