package carousel.service.maglev.internal.floating;

import carousel.api.config.AddressText;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.config.FloatingSettings;
import carousel.service.maglev.internal.config.FloatingSettings.Address;
import carousel.service.maglev.internal.config.MapKeys;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import carousel.service.maglev.internal.host.NeighbourPort;
import carousel.service.maglev.internal.plane.FloatingNetwork;
import carousel.service.maglev.internal.plane.FloatingNetwork.Lease;
import carousel.service.maglev.internal.plane.FloatingNetwork.Place;
import carousel.service.maglev.internal.reconcile.AddressReadiness;
import carousel.service.maglev.internal.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.reconcile.AddressReadiness.Status;
import carousel.service.maglev.internal.reconcile.Problem;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass that compares the host with this node's share of the floating addresses and repairs the difference. A
 * problem with one address does not affect the others.
 */
final class FloatingPass {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private static final long RENEWAL_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

    /** How long a node stays out of the election after the kernel has rejected its address. */
    private static final long REJECTION_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** What the passes remember about one address. */
    private static final class Slot {
        final AddressWatch watch = new AddressWatch();

        /** Where this node serves the address; null if it does not. */
        @Nullable
        Place served;

        long exchanges;
        long leaseNanos;
        String leaseError = "";
    }

    /** The state that outlives a pass. */
    static final class Memory {
        private final Map<InetAddress, Slot> slots = new ConcurrentHashMap<>();
        final NeighbourPorts ports = new NeighbourPorts((address, mac) -> {
            Slot slot = slots.get(address);
            if (slot != null) {
                slot.watch.claimed(mac, System.nanoTime());
            }
        });
    }

    private final Memory memory;
    private final FloatingNetwork network;
    private final AddressReadiness readiness;
    private final Assignment assignment;
    private final long nowNanos = System.nanoTime();
    private final Set<Long> ownMacs;
    private final Set<InetAddress> seen = new HashSet<>();
    private final Set<InetAddress> served = new HashSet<>();
    private final Set<Lease> leases = new HashSet<>();
    private final Map<InetAddress, InetAddress> ownHops = new HashMap<>();
    private final Map<InetAddress, InetAddress> standbyHops = new HashMap<>();
    private final Map<String, Fitness> fitness = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();

    FloatingPass(Memory memory, FloatingNetwork network, AddressReadiness readiness, Assignment assignment) {
        this.memory = memory;
        this.network = network;
        this.readiness = readiness;
        this.assignment = assignment;
        ownMacs = new HashSet<>(network.macAddresses());
    }

    /** Handles one set of addresses. {@code requirements} is the result of its checks. */
    void visit(FloatingSettings floating, Status requirements) {
        boolean isStandby = requirements.equals(OwnerRequirements.SINGLETON_STANDBY);
        int earlierProblems = problems.size();
        if (requirements.level() == Level.BLOCKED && !isStandby) {
            problems.add(new Problem("floating " + floating.name(), requirements.reason()));
        }
        int usable = 0;
        boolean isPending = false;
        for (Address address : floating.addresses()) {
            seen.add(address.address());
            try {
                Level level = visit(floating, address, requirements.level());
                usable += level == Level.READY ? 1 : 0;
                isPending |= level == Level.PENDING;
            } catch (IOException e) {
                report(address, String.valueOf(e.getMessage()));
            }
        }
        boolean awaitsSingleton = isStandby && problems.size() == earlierProblems;
        fitness.put(floating.name(), new Fitness(usable, floating.addresses().size(), isPending, awaitsSingleton));
    }

    private void report(Address address, String message) {
        problems.add(new Problem("floating " + AddressText.of(address.address()), message));
    }

    private Level visit(FloatingSettings floating, Address address, Level requirements) throws IOException {
        InetAddress ip = address.address();
        Slot slot = memory.slots.computeIfAbsent(ip, key -> new Slot());
        String key = MapKeys.PREFIX + "floating." + floating.name() + ".interface";
        Place place = network.place(ip, address.prefixLength(), floating.interfaces(), key);
        ownMacs.add(place.mac());
        NeighbourPort port = memory.ports.use(place, ip);
        Level level = worse(requirements, address.isBalanced() ? balancing(address) : leasing(address, slot));
        Set<Long> owners = assignment.ownerMacs().getOrDefault(floating.name(), Set.of());
        slot.watch.update(mac -> ownMacs.contains(mac) || owners.contains(mac), nowNanos);
        level = worse(level, exclusivity(address, place, slot.watch));
        if (level == Level.READY && address.isBalanced()) {
            place.ownAddress().ifPresent(own -> ownHops.put(ip, own));
        }
        boolean isOwner = level == Level.READY && assignment.owned().contains(floating.name());
        if (isOwner) {
            serve(address, place, slot);
        }
        try {
            if (isOwner && slot.watch.takeAnnouncement(nowNanos)) {
                port.announce(ip);
            }
            if (slot.watch.takeProbe(isOwner, nowNanos)) {
                port.probe(ip, place.ownAddress().orElse(InetAddress.getByAddress(new byte[ip.getAddress().length])));
            }
        } catch (IOException e) {
            report(address, "Cannot send on " + place.name() + " (" + e.getMessage() + "). Check the interface.");
        }
        return level;
    }

    private static Level worse(Level first, Level second) {
        return first.compareTo(second) <= 0 ? first : second;
    }

    private Level balancing(Address address) {
        Status status = readiness.of(address.address());
        if (!readiness.addresses().containsKey(address.address())) {
            report(address, "This node does not balance the address. Give it a key maglev.tunnel.ID, or priority 0.");
        }
        return status.level();
    }

    private Level leasing(Address address, Slot slot) throws IOException {
        Optional<String> holder = network.otherHolder(address.address());
        if (holder.isPresent()) {
            throw new IOException("The address is already configured on " + holder.get()
                    + ". Remove it there, and stop any other program that manages it, such as keepalived.");
        }
        if (!slot.leaseError.isEmpty() && nowNanos - slot.leaseNanos < REJECTION_NANOS) {
            throw new IOException(slot.leaseError);
        }
        return Level.READY;
    }

    private Level exclusivity(Address address, Place place, AddressWatch watch) {
        if (watch.rival().isEmpty()) {
            return watch.isFree() ? Level.READY : Level.PENDING;
        }
        byte[] mac = ByteBuffer.allocate(Long.BYTES)
                .putLong(watch.rival().getAsLong())
                .array();
        report(
                address,
                "Another host (" + HexFormat.ofDelimiter(":").formatHex(mac, 2, Long.BYTES) + " on " + place.name()
                        + ") already answers for the address. Remove the address there, or choose an unused one."
                        + (address.isBalanced() ? " If that host is a backend, set arp_ignore = 1 on it." : ""));
        return watch.isFree() ? Level.READY : Level.BLOCKED;
    }

    private void serve(Address address, Place place, Slot slot) throws IOException {
        InetAddress ip = address.address();
        boolean isNew = !place.equals(slot.served);
        if (address.isBalanced()) {
            memory.ports.answerFor(place, ip);
            InetAddress hop = assignment.standbyHops().get(ip);
            if (hop != null && place.ownAddress().isPresent()) {
                standbyHops.put(ip, hop);
            }
        } else {
            boolean wasMissing = lease(new Lease(ip, address.prefixLength(), place.index()), place, slot);
            if (wasMissing && !isNew) {
                LOG.warn("The floating address {} was missing on {}. Restored it.", AddressText.of(ip), place.name());
                slot.watch.restartAnnouncements();
            }
        }
        if (isNew) {
            LOG.info("Serving the floating address {} on {}.", AddressText.of(ip), place.name());
        }
        if (isNew || slot.exchanges != assignment.exchanges()) {
            slot.watch.restartAnnouncements();
        }
        slot.served = place;
        slot.exchanges = assignment.exchanges();
        served.add(ip);
    }

    /** Puts a plain address on its interface, or renews it. Returns whether it was missing. */
    private boolean lease(Lease lease, Place place, Slot slot) throws IOException {
        boolean isMissing = !network.leases().contains(lease);
        if (isMissing || nowNanos - slot.leaseNanos >= RENEWAL_NANOS) {
            slot.leaseNanos = nowNanos;
            try {
                network.renew(lease);
                slot.leaseError = "";
            } catch (IOException e) {
                slot.leaseError = "Cannot add the address to " + place.name() + " (" + e.getMessage()
                        + "). The node needs root or CAP_NET_ADMIN, and the interface must allow this IP version.";
                throw new IOException(slot.leaseError, e);
            }
        }
        leases.add(lease);
        return isMissing;
    }

    /** Releases every address that no {@link #visit} has served. */
    void finish() {
        memory.slots.forEach((address, slot) -> {
            if (slot.served != null && !served.contains(address)) {
                slot.served = null;
                LOG.info("Released the floating address {}.", AddressText.of(address));
            }
        });
        memory.slots.keySet().retainAll(seen);
        attempt(memory.ports::endPass);
        for (Lease lease : network.leases()) {
            if (!leases.contains(lease)) {
                attempt(() -> network.end(lease));
            }
        }
        attempt(() -> network.setStandbyRoutes(readiness.state().settings().device(), standbyHops));
    }

    private interface Change {
        void apply() throws IOException;
    }

    private void attempt(Change change) {
        try {
            change.apply();
        } catch (IOException e) {
            problems.add(new Problem("floating", "Cannot update the host's network settings. " + e.getMessage()));
        }
    }

    /** Returns whether a probe, an announcement or the renewal of a lease is due within a second. */
    boolean isBusy() {
        return !leases.isEmpty()
                || fitness.values().stream().anyMatch(Fitness::isPending)
                || memory.slots.values().stream().anyMatch(slot -> slot.served != null && slot.watch.isAnnouncing());
    }

    Ability ability() {
        return new Ability(Map.copyOf(fitness), new Presence(Set.copyOf(ownMacs), Map.copyOf(ownHops)));
    }

    List<Problem> problems() {
        return List.copyOf(problems);
    }

    /** Returns whether the node answers for an address that the data planes forward. */
    boolean servesBalancedAddress() {
        return served.stream().anyMatch(readiness.addresses()::containsKey);
    }
}
