package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.os.SuspendClock;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumTrack;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.Lease;
import carousel.api.totem.LeaseListener;
import carousel.service.sam.internal.io.SupervisorLoop;
import carousel.service.sam.internal.singleton.lease.Permit;
import carousel.service.sam.internal.singleton.placement.FakeWatchdog;
import carousel.service.sam.internal.singleton.placement.TestPermits;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/** Tests when the component creates the supervision, which shows in the existence of its socket, and its wiring. */
@Timeout(60)
@SuppressWarnings("NullAway.Init") // Each test calls activate().
class SamComponentTest {
    @TempDir
    Path state;

    private final Map<String, String> properties = new HashMap<>();
    private SamComponent component;

    @AfterEach
    void deactivate() {
        component.deactivate();
    }

    @Test
    void startsAtTheFirstRequestOtherThanAQuery() throws Exception {
        activate();
        assertFalse(Files.exists(state.resolve("sam")));
        assertEquals("There is no application shop.", failureOfStart());
        assertTrue(isStarted());
    }

    @Test
    void startsImmediatelyIfLazyStartIsOff() throws Exception {
        properties.put("carousel.sam.lazy", "false");
        activate();
        assertTrue(isStarted());
    }

    @Test
    void startsImmediatelyIfProcessesMayBeLeftOver() throws Exception {
        Files.createDirectories(state.resolve("sam/shop"));
        activate();
        assertTrue(isStarted());
    }

    @Test
    void ignoresTheFilesOfAnEarlierSupervisorWithoutApplications() throws Exception {
        Files.createFile(Files.createDirectories(state.resolve("sam")).resolve(".guard.sh"));
        activate();
        assertFalse(isStarted());
    }

    @Test
    void reportsAFailedStartAndTriesAgain() throws Exception {
        Path obstacle = Files.createFile(state.resolve("sam"));
        activate();
        String failure = failureOfStart();
        assertTrue(failure.startsWith("Process supervision cannot start in " + obstacle), failure);
        Files.delete(obstacle);
        assertEquals("There is no application shop.", failureOfStart());
    }

    @Test
    void leasesUseTheClocksOfTheHost() throws Exception {
        activate();
        FailoverTimes times = new FailoverTimes(FailoverTimes.Guarantee.LEASE, 3000, 3800, 3800, 0, 0);
        long hourNanos = TimeUnit.HOURS.toNanos(1);
        long suspendedNanos = SuspendClock.system().suspendedNanos();
        component.lease.update(new Lease(times, System.nanoTime(), 4, suspendedNanos));
        assertTrue(TestPermits.grant(component.lease, 1).isExpired());
        component.lease.update(new Lease(times, System.nanoTime() + hourNanos, 4, suspendedNanos));
        Permit permit = TestPermits.grant(component.lease, 2);
        assertFalse(permit.isExpired());

        // A test cannot suspend its host.
        Field measured = SuspendClock.class.getDeclaredField("suspendedNanos");
        measured.setAccessible(true);
        measured.setLong(SuspendClock.system(), suspendedNanos + hourNanos);
        try {
            assertTrue(permit.isExpired());
        } finally {
            measured.setLong(SuspendClock.system(), suspendedNanos);
        }
    }

    @Test
    void takeoverDelaysUseTheMonotonicClock() throws Exception {
        activate();
        SupervisorLoop loop = new SupervisorLoop();
        long beforeNanos = System.nanoTime();
        long nanos = loop.nanoTime();
        loop.close(() -> {});

        assertTrue(nanos - beforeNanos >= 0 && System.nanoTime() - nanos >= 0);
    }

    @Test
    void permitsHoldTheWatchdogWhileItIsBound() throws Exception {
        activate();
        FakeWatchdog watchdog = new FakeWatchdog();
        component.bindWatchdog(watchdog);
        component.unbindWatchdog(new FakeWatchdog());
        assertTrue(TestPermits.grant(component.lease, 1).holdWatchdog());
        assertEquals(watchdog.resetMillis(), component.lease.resetMillis());

        component.unbindWatchdog(watchdog);
        assertEquals(0, component.lease.resetMillis());
    }

    @Test
    void permitsFollowTheLeaseOfTheQuorumServiceAndEndWithIt() throws Exception {
        activate();
        Quorum quorum = leasedQuorum();
        component.bindQuorum(quorum);
        Permit permit = TestPermits.grant(component.lease, 1);
        assertFalse(permit.isExpired());

        component.unbindQuorum(quorum);
        assertTrue(permit.isExpired());
    }

    /** Returns a service that reports a lease of an hour. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    private Quorum leasedQuorum() {
        FailoverTimes times = new FailoverTimes(FailoverTimes.Guarantee.LEASE, 3000, 3800, 3800, 0, 0);
        Lease lease = new Lease(times, System.nanoTime() + TimeUnit.HOURS.toNanos(1), 4);
        return (Quorum) Proxy.newProxyInstance(
                Quorum.class.getClassLoader(),
                new Class<?>[] {Quorum.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "equals" -> proxy == arguments[0];
                    case "hashCode" -> 1;
                    case "trackLease" -> {
                        ((LeaseListener) arguments[0]).leaseChanged(lease);
                        yield fake(QuorumTrack.class);
                    }
                    default -> fake(QuorumTrack.class);
                });
    }

    /** Activates the component, and waits for its first task by querying the applications. */
    private void activate() throws IOException, InterruptedException, ExecutionException {
        properties.put("carousel.state", state.toString());
        component = new SamComponent(fake(BundleContext.class), null);
        assertEquals(List.of(), component.applications().get());
    }

    private boolean isStarted() {
        return Files.exists(state.resolve("sam/.address"));
    }

    private String failureOfStart() {
        Throwable cause = assertThrows(ExecutionException.class, component.start("shop")::get)
                .getCause();
        return cause == null ? "" : String.valueOf(cause.getMessage());
    }

    /** Returns part of a running framework that has no services. */
    private <T> T fake(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "getProperty" -> properties.get(String.valueOf(arguments[0]));
                    case "getBundle" -> fake(Bundle.class);
                    case "getBundleContext" -> fake(BundleContext.class);
                    case "getState" -> Bundle.ACTIVE;
                    case "getServiceReferences" -> List.of();
                    case "registerService" -> fake(ServiceRegistration.class);
                    case "unregister", "close" -> null;
                    default -> throw new UnsupportedOperationException(method.getName());
                }));
    }
}
