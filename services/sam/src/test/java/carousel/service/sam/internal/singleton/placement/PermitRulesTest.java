package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.NodeNames;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.quorum.QuorumState;
import carousel.api.sam.SingletonStatus;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.SimulatedGroup;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.lease.Permit;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests how the permit of a real placement stops its instance and the watchdog's keepalives. */
class PermitRulesTest implements PlacementService.Listener {
    private final ManualLoop loop = new ManualLoop();
    private final FakeWatchdog watchdog = new FakeWatchdog();
    private final NodeLease lease = new NodeLease(loop::nanoTime);
    private final FencingTokens tokens = new FencingTokens(new AtomicLong(), 0, () -> 0);
    private final List<Permit> permits = new ArrayList<>();
    private CompletableFuture<Void> write = new CompletableFuture<>();
    private boolean isQuorate = true;
    private int kills;
    private final PlacementService service = new PlacementService(
            loop,
            new PlacementSettings(1, Set.of(1), NodeNames.NONE),
            () -> new QuorumState(true, isQuorate, new RingId(1, 4), List.of(1)),
            lease,
            tokens,
            token -> write,
            new MaintenanceReplica(loop, tokens, MaintenanceModes.NONE, modes -> write),
            this);

    @Override
    public void granted(String name, Permit permit) {
        permits.add(permit);
    }

    @Override
    public void revoked(String name, long timeoutMillis) {}

    @Override
    public void statusChanged(Map<String, SingletonStatus> statuses) {}

    @Override
    public void maintenanceChanged(MaintenanceState state) {}

    private void setLease(long millis) {
        FailoverTimes times = new FailoverTimes(FailoverTimes.Guarantee.LEASE, 3000, 3800, 3800, 0, 0);
        lease.update(new Lease(times, loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), 4));
    }

    private void claim() {
        setLease(60_000);
        SimulatedGroup group = new SimulatedGroup(1, 1);
        group.runOn(loop);
        service.localChanged(Map.of("db", new LocalState(Availability.READY, false)), Set.of());
        service.refresh(() -> group.cpg(1, 1 << 30));
        loop.run();
    }

    private Permit start() {
        lease.useWatchdog(watchdog);
        claim();
        Permit permit = permits.get(0);
        assertEquals(tokens.highest(), permit.token());
        assertTrue(permit.holdWatchdog());
        assertEquals(watchdog.resetMillis(), permit.resetMillis());
        permit.onExpiry(() -> kills++);
        return permit;
    }

    @Test
    void keepalivesStopFromTheEndOfTheLeaseUntilTheRelease() {
        Permit permit = start();
        loop.advanceMillis(59_999);
        assertTrue(watchdog.getsKeepalives());
        assertFalse(permit.isExpired());

        loop.advanceMillis(1);
        assertFalse(watchdog.getsKeepalives());
        assertTrue(permit.isExpired());

        setLease(60_000);
        loop.advanceMillis(InstanceLease.STOP_MILLIS);
        assertEquals(1, kills);
        assertFalse(watchdog.getsKeepalives());
        permit.close();
        assertFalse(watchdog.isHeld());
    }

    @Test
    void keepalivesStopWhenQuorumIsLostBeforeTheLeaseEnds() {
        start();
        isQuorate = false;
        loop.advanceMillis(500);

        assertFalse(watchdog.getsKeepalives());
    }

    @Test
    void keepalivesStopWhenThePlacementCloses() {
        start();
        service.close();
        loop.run();

        assertFalse(watchdog.getsKeepalives());
        assertEquals(1, kills);
    }

    @Test
    void pendingResetStopsTheInstance() {
        start();
        watchdog.isResetPending = true;
        loop.advanceMillis(500 + InstanceLease.STOP_MILLIS);

        assertEquals(1, kills);
    }

    @Test
    void promisesNoResetWithoutAWatchdog() {
        claim();

        assertFalse(permits.get(0).holdWatchdog());
        assertEquals(0, permits.get(0).resetMillis());
    }

    @Test
    void expiryKillsAnInstanceThatWasStillStartingButNotALaterOne() {
        claim();
        Permit permit = permits.get(0);
        permit.expire();
        permit.onExpiry(() -> kills++);
        permit.close();
        permit.expire();

        assertEquals(1, kills);
    }

    @Test
    void closedPermitNoLongerSetsTheDeadlineOfTheGuard() {
        List<OptionalLong> deadlines = new ArrayList<>();
        Permit permit = start();
        permit.lease().passTo(deadlines::add);
        permit.close();
        setLease(90_000);

        assertEquals(1, deadlines.size());
    }

    @Test
    void failedWriteOfTheTokenGrantsNoPermit() {
        tokens.observe(FencingTokens.afterRestoreAt(0));
        write.completeExceptionally(new IOException("No space left on device"));
        claim();
        assertEquals(List.of(), permits);

        write = CompletableFuture.completedFuture(null);
        loop.advanceMillis(5000);
        assertEquals(1, permits.size());
    }
}
