package carousel.service.maglev.internal.floating;

import carousel.api.internal.config.AddressText;
import carousel.service.maglev.internal.common.reconcile.Problem;
import carousel.service.maglev.internal.floating.FloatingNetwork.Lease;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when to renew the addresses on this host's interfaces, and reports those that have vanished. Not thread-safe. */
final class AddressLeases {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** How long the status shows that an address was missing. It must be OK again soon after a repair. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The time in which a node that is still the owner has probed for a lost address and added it again. */
    private static final long RESTORATION_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A pass this long before a renewal is due makes it, which saves a pass and keeps the renewals together. */
    private static final long EARLY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int MAX_NAMED_ADDRESSES = 3;

    private record Renewal(Lifetime lifetime, long nanos) {
        long nanosUntilNext(long nowNanos) {
            return nanos + TimeUnit.MILLISECONDS.toNanos(lifetime.renewalMillis()) - nowNanos;
        }

        boolean hasExpired(long nowNanos) {
            return nowNanos - nanos >= lifetime.nanos() - EARLY_NANOS;
        }
    }

    private record Loss(boolean hasExpired, long nanos) {}

    private final Map<Lease, Renewal> renewals = new LinkedHashMap<>();
    private final Map<InetAddress, Loss> losses = new LinkedHashMap<>();
    private boolean isPermitted;

    /** Returns the kernel's error if it lets this process add no address, so that a spare knows before a takeover. */
    Optional<String> denial(FloatingNetwork network) {
        Optional<String> denial = isPermitted ? Optional.empty() : network.denialOfChanges();
        isPermitted = denial.isEmpty();
        return denial;
    }

    static String describeRejection(FloatingNetwork.Place place, String cause) {
        return "Cannot add the address to " + place.name() + " (" + cause
                + "). The node needs root or CAP_NET_ADMIN, and the interface must allow this IP version.";
    }

    /** Logs the addresses that the host lacks although this node has not removed them. Call it before each pass. */
    void compare(Set<Lease> present, long nowNanos) {
        Map<InetAddress, Loss> found = new LinkedHashMap<>();
        renewals.forEach((lease, renewal) -> {
            if (!present.contains(lease)) {
                found.put(lease.address(), new Loss(renewal.hasExpired(nowNanos), nowNanos));
            }
        });
        renewals.keySet().retainAll(present);
        losses.values().removeIf(loss -> nowNanos - loss.nanos() >= REPORT_NANOS);
        losses.putAll(found);
        describe(found).forEach(LOG::warn);
    }

    /** Returns whether an address must be added or renewed now. */
    boolean isDue(Lease lease, Lifetime wanted, long nowNanos) {
        Renewal last = renewals.get(lease);
        if (last == null || last.nanosUntilNext(nowNanos) <= EARLY_NANOS) {
            return true;
        }
        // The seconds of a singleton's address vary with the rest of the lease, which is no reason for a renewal.
        return wanted.renewalMillis() != last.lifetime().renewalMillis();
    }

    void renewed(Lease lease, Lifetime lifetime, long nowNanos) {
        if (renewals.put(lease, new Renewal(lifetime, nowNanos)) == null) {
            // After a longer time, another node has served the address, and this is a takeover.
            losses.computeIfPresent(
                    lease.address(), (address, loss) -> nowNanos - loss.nanos() < RESTORATION_NANOS ? loss : null);
        }
    }

    /** Forgets all other addresses, because the node removes them. */
    void retain(Set<Lease> held) {
        renewals.keySet().retainAll(held);
    }

    /** Returns the milliseconds until the next renewal, or {@code limitMillis} if that is less. */
    long millisUntilRenewal(long nowNanos, long limitMillis) {
        long millis = limitMillis;
        for (Renewal renewal : renewals.values()) {
            millis = Math.min(millis, Math.max(0, TimeUnit.NANOSECONDS.toMillis(renewal.nanosUntilNext(nowNanos))));
        }
        return millis;
    }

    /** Returns the recent losses of the addresses that this node has restored. Any other loss has led to a failover. */
    List<Problem> problems() {
        Map<InetAddress, Loss> restored = new LinkedHashMap<>(losses);
        restored.keySet()
                .retainAll(renewals.keySet().stream().map(Lease::address).collect(Collectors.toSet()));
        return describe(restored).stream()
                .map(message -> new Problem("floating", message + " This report ends 30 s after the loss."))
                .toList();
    }

    private static List<String> describe(Map<InetAddress, Loss> losses) {
        Map<Boolean, List<InetAddress>> byCause = losses.entrySet().stream()
                .collect(Collectors.groupingBy(
                        loss -> loss.getValue().hasExpired(),
                        Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
        return byCause.entrySet().stream()
                .map(cause -> subject(cause.getValue())
                        + (cause.getKey()
                                ? " missing, because the node was paused or too slow for a renewal. Give the node more"
                                        + " CPU time, or raise totem.token."
                                : " missing, because another program has changed the interface. Configure the network"
                                        + " manager to leave foreign addresses alone."))
                .toList();
    }

    private static String subject(List<InetAddress> addresses) {
        String named = addresses.stream()
                .limit(MAX_NAMED_ADDRESSES)
                .map(AddressText::of)
                .collect(Collectors.joining(", "));
        if (addresses.size() == 1) {
            return "The floating address " + named + " was";
        }
        int others = addresses.size() - MAX_NAMED_ADDRESSES;
        return "The floating addresses " + named + (others > 0 ? " and " + others + " more" : "") + " were";
    }
}
