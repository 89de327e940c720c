package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.ip.NumericAddress;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LifetimeTest {
    private static final FloatingSettings PLAIN = TestElectors.parse("a", "addr: 192.0.2.1");
    private static final FloatingSettings SUPERVISED = TestElectors.parse("a", "addr: 192.0.2.1", "application: db");
    private static final FloatingNetwork.Lease ADDRESS =
            new FloatingNetwork.Lease(NumericAddress.parse("192.0.2.1"), 32, 2);
    private static final Lifetime SHORT = new Lifetime(5, 1000);

    private final AddressLeases leases = new AddressLeases();

    private static long millis(long count) {
        return TimeUnit.MILLISECONDS.toNanos(count);
    }

    private static Lease withoutLease(long failoverMillis) {
        return new Lease(new FailoverTimes(Guarantee.NONE, 0, 0, failoverMillis, 0, 0), 0, 0);
    }

    @Test
    void outlastsEveryPauseBeforeTheEvictionAndEndsSoonAfterIt() {
        for (long failoverMillis : new long[] {400, 3864, 6600, 8030, 25_762, 660_000}) {
            Lifetime lifetime = Lifetime.of(PLAIN, false, true, withoutLease(failoverMillis), 0);
            long lifetimeMillis = lifetime.seconds() * 1000L;
            assertTrue(lifetimeMillis - lifetime.renewalMillis() >= failoverMillis, lifetime::toString);
            assertTrue(lifetimeMillis < failoverMillis + 4000, lifetime::toString);
            assertTrue(lifetime.renewalMillis() >= 1000, lifetime::toString);
        }
    }

    @Test
    void addressOfSingletonEndsWithTheLease() {
        Lease lease = new Lease(new FailoverTimes(Guarantee.LEASE, 3000, 4584, 4584, 0, 0), millis(3750), 0);
        assertEquals(3, Lifetime.of(SUPERVISED, true, false, lease, 0).seconds());
        assertEquals(2, Lifetime.of(SUPERVISED, true, false, lease, millis(800)).seconds());
        assertEquals(6, Lifetime.of(SUPERVISED, false, true, lease, 0).seconds());
    }

    @Test
    void uncontestedAddressStaysForAMinuteUnlessItsServiceEndsWithTheNode() {
        assertEquals(60, Lifetime.of(PLAIN, false, false, withoutLease(3864), 0).seconds());
        assertEquals(
                93, Lifetime.of(PLAIN, false, false, withoutLease(90_000), 0).seconds());
        assertEquals(SHORT, Lifetime.of(SUPERVISED, false, false, withoutLease(3864), 0));
    }

    @Test
    void addressIsContestedOnlyWhileAnotherMemberCanTakeIt() {
        TestElectors network = new TestElectors(1, 1, List.of(PLAIN));
        TestElectors.Node owner = network.start(1);
        owner.setFit();
        network.settle();
        assertEquals(Set.of("a"), owner.assignment.uncontested());
        network.start(2);
        network.settle();
        assertEquals(Set.of(), owner.assignment.uncontested(), "its first checks are running");
        network.node(2).setFitness("a", new Fitness(0, 1, false));
        network.settle();
        assertEquals(Set.of("a"), owner.assignment.uncontested());
        network.node(2).setFit();
        network.settle();
        assertEquals(Set.of(), owner.assignment.uncontested());
        network.kill(2);
        network.settle();
        assertEquals(Set.of("a"), owner.assignment.uncontested());
    }

    @Test
    void renewsOncePerIntervalAndWhenAnotherNodeCanTakeOver() {
        assertTrue(leases.isDue(ADDRESS, SHORT, 0));
        leases.renewed(ADDRESS, SHORT, 0);
        assertFalse(leases.isDue(ADDRESS, SHORT, millis(750)));
        assertEquals(250, leases.millisUntilRenewal(millis(750), 1500));
        assertTrue(leases.isDue(ADDRESS, SHORT, millis(1000)));
        leases.renewed(ADDRESS, Lifetime.UNCONTESTED, millis(1000));
        assertFalse(leases.isDue(ADDRESS, Lifetime.UNCONTESTED, millis(4000)));
        assertTrue(leases.isDue(ADDRESS, SHORT, millis(1001)));
    }

    @Test
    void reportsMissingAddressWithItsCauseForThirtySeconds() {
        leases.renewed(ADDRESS, SHORT, 0);
        leases.compare(Set.of(), millis(500));
        assertTrue(leases.isDue(ADDRESS, SHORT, millis(500)));
        leases.renewed(ADDRESS, SHORT, millis(500));
        assertTrue(leases.problems().toString().contains("192.0.2.1 was missing, because another program"));
        leases.compare(Set.of(), millis(7000));
        leases.renewed(ADDRESS, SHORT, millis(8000));
        leases.compare(Set.of(ADDRESS), millis(30_000));
        assertTrue(leases.problems().toString().contains("192.0.2.1 was missing, because the node was paused"));
        leases.compare(Set.of(ADDRESS), millis(37_000));
        assertEquals(List.of(), leases.problems());
    }

    @Test
    void releaseAndFailoverAreNoProblems() {
        leases.renewed(ADDRESS, SHORT, 0);
        leases.retain(Set.of());
        leases.compare(Set.of(), millis(500));
        leases.renewed(ADDRESS, SHORT, millis(1000));
        assertEquals(List.of(), leases.problems());
        leases.compare(Set.of(), millis(20_000));
        assertEquals(List.of(), leases.problems());
        leases.renewed(ADDRESS, SHORT, millis(60_000));
        assertEquals(List.of(), leases.problems());
    }
}
