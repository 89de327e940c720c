package carousel.service.sam.internal.singleton;

import carousel.api.internal.os.HostWatchdog;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.sam.internal.application.RunningTime;
import carousel.service.sam.internal.application.SupervisedApplication;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.application.UnitWatch;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.placement.Resources;
import carousel.service.sam.internal.singleton.placement.Resources.Fencing;
import carousel.service.sam.internal.stop.StopTimeouts;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an owner that cannot serve give way: it stops the instance, and has the host reset if that does not release it.
 * Both need a successor, so a fault that hits all nodes changes nothing. The node keeps its claim until the release,
 * unless it has killed the instance and a successor can take the reservations of its disks. Use only on the supervisor's
 * event loop.
 */
final class OwnerFaults {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /**
     * How long a failed instance may stay held after its stop timeout while a successor is ready. It exceeds the time
     * in which that successor reports a stall of its own disk.
     */
    static final long RESET_MARGIN_MILLIS = 10_000;

    /** How long a successor must have been ready. The nodes notice the end of a common fault at different times. */
    static final long SUCCESSOR_MILLIS = 4000;

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The state of a singleton that is stopping. Its times are those of the running time. */
    private static final class Held {
        final long token;
        final long stoppingMillis;

        /** Since when all conditions of a reset have held. */
        long overdueMillis = Long.MAX_VALUE;

        boolean isAbandoned;
        boolean isResetDecided;
        Optional<HostWatchdog.Hold> reset = Optional.empty();

        Held(long token, long stoppingMillis) {
            this.token = token;
            this.stoppingMillis = stoppingMillis;
        }
    }

    private final EventLoop loop;
    private final Supervisor supervisor;
    private final UnitWatch units;
    private final Function<String, Fitness> fitnessOf;
    private final SingletonRecords records;
    private final NodeLease lease;
    private final RunningTime time;
    private final LoopTimer timer;
    private final Runnable changed;
    private final Map<String, Held> held = new HashMap<>();

    /** By singleton, since when another node has been ready without interruption. */
    private final Map<String, Long> successorNanos = new HashMap<>();

    OwnerFaults(
            EventLoop loop,
            Supervisor supervisor,
            UnitWatch units,
            Function<String, Fitness> fitnessOf,
            SingletonRecords records,
            NodeLease lease,
            Runnable changed) {
        this.changed = changed;
        this.loop = loop;
        this.supervisor = supervisor;
        this.units = units;
        this.fitnessOf = fitnessOf;
        this.records = records;
        this.lease = lease;
        time = new RunningTime(loop);
        timer = loop.newTimer(this::check);
    }

    /** Sets the singletons that another node would serve if this one released them. */
    void setSuccessors(Set<String> names) {
        successorNanos.keySet().retainAll(names);
        names.forEach(name -> successorNanos.putIfAbsent(name, loop.nanoTime()));
        check();
    }

    /** Returns what the singletons occupy, and which instances a successor need not wait for. */
    Map<String, Resources> resources() {
        Map<String, Resources> resources = units.resources();
        held.forEach((name, state) -> {
            if (state.isAbandoned) {
                resources.computeIfPresent(name, (same, own) -> own.with(Fencing.ABANDONED));
            }
        });
        return resources;
    }

    /** Applies a change of the applications, their disks or their addresses. */
    void check() {
        Map<String, Held> released = new HashMap<>(held);
        held.clear();
        for (SupervisedApplication application : supervisor.applications()) {
            String name = application.settings().name();
            long token = application.fencingToken();
            if (token != 0 && !application.isStopping()) {
                giveWayIfUnfit(application);
            }
            if (application.settings().isSingleton() && (application.isStopping() || units.hasLeftovers(name))) {
                Held state = released.get(name);
                if (state == null || state.token != token) {
                    state = new Held(token, time.millis());
                } else {
                    released.remove(name);
                }
                held.put(name, state);
                resetIfOverdue(application, state);
                timer.start(POLL_NANOS);
            }
        }
        released.values().forEach(state -> state.reset.ifPresent(HostWatchdog.Hold::release));
    }

    private void giveWayIfUnfit(SupervisedApplication application) {
        String name = application.settings().name();
        Fitness fitness = fitnessOf.apply(name);
        Long readyNanos = successorNanos.get(name);
        if (fitness.level() == Fitness.Level.NEEDS_RESTART) {
            application.fail(fitness.reason());
        } else if (fitness.level() == Fitness.Level.UNFIT && readyNanos != null && !application.isFrozen()) {
            timer.start(POLL_NANOS);
            if (loop.nanoTime() - readyNanos >= TimeUnit.MILLISECONDS.toNanos(SUCCESSOR_MILLIS)) {
                LOG.warn(
                        "Stopping singleton {} so that another node takes over, because this node {}.",
                        name,
                        fitness.reason());
                application.giveWay(fitness.reason(), !hasDiskFailed(name));
            }
        }
    }

    private boolean hasDiskFailed(String name) {
        return units.disks().fitness(name).level().compareTo(Fitness.Level.UNFIT) >= 0;
    }

    private boolean canBePreempted(String name) {
        Resources own = units.resources().get(name);
        return own != null
                && own.fencing() == Fencing.RESERVATION
                && units.disks().canBeAborted(name);
    }

    private void resetIfOverdue(SupervisedApplication application, Held state) {
        String name = application.settings().name();
        long nowMillis = time.millis();
        // After a planned stop, the service could still run here, unless the disk has failed.
        boolean hasFailed = application.hasFailed() || units.hasLeftovers(name) || hasDiskFailed(name);
        if (!hasFailed
                || !successorNanos.containsKey(name)
                || application.isFrozen()
                || nowMillis - state.stoppingMillis < StopTimeouts.afterFaultMillis(application.settings())) {
            state.overdueMillis = Long.MAX_VALUE;
            return;
        }
        application.cutStopShort(); // the next steps rely on the kill, which a planned stop would delay
        state.overdueMillis = Math.min(state.overdueMillis, nowMillis);
        if (!state.isAbandoned
                && nowMillis - state.overdueMillis >= InstanceLease.STOP_MILLIS
                && canBePreempted(name)) {
            state.isAbandoned = true;
            LOG.warn(
                    "Singleton {} has been killed, but cannot be released. Another node may now take its disks.", name);
            changed.run();
        }
        if (state.isResetDecided || nowMillis - state.overdueMillis < RESET_MARGIN_MILLIS || lease.resetMillis() == 0) {
            return;
        }
        state.isResetDecided = true;
        // A read does not show every outage of the storage. The record ends a loop of resets whatever their cause.
        if (records.addReset(name) || application.wasReady()) {
            state.reset = lease.stopKeepalives();
            LOG.error(
                    "Singleton {} has failed and cannot be released. The watchdog resets this machine, so that another node can take over.",
                    name);
        } else {
            LOG.error(
                    "Singleton {} cannot be released. This machine is not reset again, because the singleton has not been healthy since the last reset.",
                    name);
        }
    }
}
