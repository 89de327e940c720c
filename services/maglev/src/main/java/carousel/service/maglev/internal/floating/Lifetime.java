package carousel.service.maglev.internal.floating;

import carousel.api.totem.FailoverTimes;
import carousel.api.totem.Lease;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import java.util.concurrent.TimeUnit;

/**
 * How long the kernel keeps an address that the node does not renew, and how often the node renews it. The address must
 * outlast every pause after which its node is still the owner. It must then expire, because its successor waits for that.
 *
 * @param seconds the kernel accepts only whole seconds
 */
record Lifetime(int seconds, long renewalMillis) {
    /** For an address that no other node can take. A node that returns waits that long for the host of a dead owner. */
    static final Lifetime UNCONTESTED = new Lifetime(60, 5000);

    private static final long MIN_RENEWAL_MILLIS = 1000;

    /** An address can outlive its node's eviction by the renewal interval, which therefore delays a takeover. */
    private static final long MAX_RENEWAL_MILLIS = 3000;

    private static final int RENEWALS_PER_TIMEOUT = 5;

    /** Applies until the ring has published its times. */
    private static final long DEFAULT_FAILOVER_MILLIS = 3000;

    /** Returns the lifetime for the addresses of a section that this node owns. */
    static Lifetime of(
            FloatingSettings floating, boolean isSingleton, boolean isContested, Lease lease, long nowNanos) {
        if (isSingleton && lease.isRequired()) {
            return untilEndOf(lease, nowNanos);
        }
        Lifetime contested = untilEviction(lease.times());
        return isContested || needsRunningNode(floating) || contested.seconds() > UNCONTESTED.seconds()
                ? contested
                : UNCONTESTED;
    }

    /**
     * Returns whether the service ends with the node's process. The host of a killed node would otherwise keep a returning
     * node from taking addresses that it cannot serve itself.
     */
    private static boolean needsRunningNode(FloatingSettings floating) {
        return !floating.application().isEmpty()
                || floating.addresses().stream().anyMatch(FloatingSettings.Address::isBalanced);
    }

    /** Returns a lifetime that lasts until the other nodes have evicted this one, even just before a renewal. */
    static Lifetime untilEviction(FailoverTimes times) {
        long failoverMillis = times.failoverMillis() > 0 ? times.failoverMillis() : DEFAULT_FAILOVER_MILLIS;
        long renewalMillis =
                Math.max(MIN_RENEWAL_MILLIS, Math.min(MAX_RENEWAL_MILLIS, failoverMillis / RENEWALS_PER_TIMEOUT));
        return new Lifetime((int) ((failoverMillis + renewalMillis + 999) / 1000), renewalMillis);
    }

    private static Lifetime untilEndOf(Lease lease, long nowNanos) {
        return new Lifetime(
                (int) Math.max(1, TimeUnit.NANOSECONDS.toSeconds(lease.endNanos() - nowNanos)),
                Math.min(MAX_RENEWAL_MILLIS, lease.times().leaseMillis() / RENEWALS_PER_TIMEOUT));
    }

    long nanos() {
        return TimeUnit.SECONDS.toNanos(seconds);
    }
}
