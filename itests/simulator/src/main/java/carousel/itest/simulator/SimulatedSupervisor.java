package carousel.itest.simulator;

import carousel.api.cpg.Cpg;
import carousel.api.internal.NodeNames;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.SingletonStatus;
import carousel.api.totem.Lease;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.lease.Permit;
import carousel.service.sam.internal.singleton.placement.Availability;
import carousel.service.sam.internal.singleton.placement.LocalState;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes;
import carousel.service.sam.internal.singleton.placement.MaintenanceReplica;
import carousel.service.sam.internal.singleton.placement.PlacementService;
import carousel.service.sam.internal.singleton.placement.PlacementSettings;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real placement of singletons for one incarnation of a node, with a model of the instance and its guard. The
 * instance ignores SIGTERM. It keeps running while the node is paused, until the guard's deadline on the host's clock.
 */
final class SimulatedSupervisor implements PlacementService.Listener {
    private static final String NAME = "web";
    private static final long EPOCH_MILLIS = 1_800_000_000_000L;

    /** Random faults follow a ring change within this time, because that is when they can do harm. */
    private static final int FAULT_WINDOW_MILLIS = 8000;

    private static final int FAULT_EVERY = 6;

    private final int nodeId;
    private final SimulatedLoop loop;
    private final Cpg cpg;
    private final SimulatedSingletons singletons;
    private final NodeLease lease;
    private final PlacementService placement;
    private final LoopTimer exit;
    private final LoopTimer fault;
    private final LoopTimer rejoin;
    private @Nullable Permit permit;

    /** When the guard kills the instance, in the host's uptime, which counts a suspend. */
    private OptionalLong killNanos = OptionalLong.empty();

    private boolean isCrashLooping;

    SimulatedSupervisor(SimulatedNode node, SimulatedLoop loop, Cpg cpg, SimulatedSingletons singletons) {
        this.loop = loop;
        this.cpg = cpg;
        this.singletons = singletons;
        nodeId = node.id();
        lease = new NodeLease(loop::nanoTime, loop::suspendedNanos);
        FencingTokens tokens = new FencingTokens(
                new AtomicLong(), singletons.storedToken(nodeId), () -> EPOCH_MILLIS + singletons.nowMillis());
        placement = new PlacementService(
                loop,
                new PlacementSettings(nodeId, singletons.nodeIds, NodeNames.NONE),
                node::quorumState,
                lease,
                tokens,
                this::store,
                new MaintenanceReplica(
                        loop, tokens, MaintenanceModes.NONE, modes -> CompletableFuture.completedFuture(null)),
                this);
        exit = loop.newTimer(this::exited);
        fault = loop.newTimer(this::injectFault);
        rejoin = loop.newTimer(this::refresh);
        report(Availability.READY, Set.of());
        refresh();
    }

    private CompletableFuture<Void> store(long token) {
        singletons.store(nodeId, token);
        return CompletableFuture.completedFuture(null);
    }

    /** Makes the placement read the quorum, as a notification of the quorum service does. */
    private void refresh() {
        placement.refresh(() -> rejoin.isRunning() ? null : cpg);
    }

    void leaseChanged(Lease next) {
        if (lease.update(next)) {
            refresh();
        }
    }

    void ringSynchronised() {
        refresh();
        if (singletons.hasFaults() && singletons.random.nextInt(FAULT_EVERY) == 0) {
            fault.start(randomDelayNanos());
        }
    }

    private long randomDelayNanos() {
        return TimeUnit.MILLISECONDS.toNanos(singletons.random.nextInt(FAULT_WINDOW_MILLIS));
    }

    private void injectFault() {
        if (!singletons.hasFaults()) {
            return;
        }
        if (singletons.random.nextBoolean()) {
            singletons.note(nodeId, "its supervisor leaves the group");
            rejoin.start(randomDelayNanos());
            refresh();
        } else {
            isCrashLooping = permit != null;
            exited();
        }
    }

    /** Returns whether the instance with this token is running. */
    boolean isInstanceRunning(long token) {
        return permit != null && permit.token() == token && isInstanceRunning();
    }

    long instanceToken() {
        return permit == null ? 0 : permit.token();
    }

    boolean isInstanceRunning() {
        return permit != null && (killNanos.isEmpty() || uptimeNanos() - killNanos.getAsLong() < 0);
    }

    @Override
    public void granted(String name, Permit next) {
        loop.execute(() -> start(next));
    }

    private void start(Permit next) {
        if (next.isExpired()) {
            report(Availability.READY, Set.of(next.token()));
            return;
        }
        singletons.starting(nodeId, next.token());
        permit = next;
        isCrashLooping = false;
        killNanos = OptionalLong.empty();
        long suspendedNanos = loop.suspendedNanos();
        next.lease().passTo(endNanos -> setGuardDeadline(endNanos, suspendedNanos));
        next.onExpiry(this::exited);
        report(Availability.BUSY, Set.of());
    }

    /**
     * Does what {@code GuardLease} and {@code guard.sh} do with a lease. The first converts it with the offset between
     * the clocks that the instance started with. The second ignores it if the previous one has ended, also in a suspend.
     */
    private boolean setGuardDeadline(OptionalLong endNanos, long suspendedAtStartNanos) {
        long stopNanos = TimeUnit.MILLISECONDS.toNanos(InstanceLease.STOP_MILLIS);
        if (killNanos.isEmpty() || killNanos.getAsLong() - stopNanos - uptimeNanos() > 0) {
            killNanos = endNanos.isEmpty()
                    ? endNanos
                    : OptionalLong.of(endNanos.getAsLong() + suspendedAtStartNanos + stopNanos);
        }
        if (killNanos.isPresent()) {
            exit.start(Math.max(0, killNanos.getAsLong() - uptimeNanos()));
        } else {
            exit.cancel();
        }
        return true;
    }

    private long uptimeNanos() {
        return loop.nanoTime() + loop.suspendedNanos();
    }

    private void exited() {
        Permit ended = permit;
        if (ended != null) {
            singletons.note(nodeId, "the singleton has exited");
            permit = null;
            exit.cancel();
            ended.close();
            report(Availability.READY, Set.of(ended.token()));
        }
    }

    private void report(Availability availability, Set<Long> returnedTokens) {
        placement.localChanged(Map.of(NAME, new LocalState(availability, isCrashLooping)), returnedTokens);
    }

    @Override
    public void revoked(String name, long timeoutMillis) {
        // The instance ignores the warning signal.
    }

    @Override
    public void maintenanceChanged(MaintenanceState state) {
        // The scenarios change no modes. MaintenanceTest in services/sam simulates them.
    }

    @Override
    public void statusChanged(Map<String, SingletonStatus> statuses) {
        // The checks use the instances, and not what the placement reports about them.
    }
}
