package carousel.service.maglev.internal.floating;

import carousel.api.config.AddressText;
import carousel.api.node.NodeNames;
import carousel.service.maglev.internal.agreement.LinkReport;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.config.FloatingSettings;
import carousel.service.maglev.internal.config.FloatingSettings.Address;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import carousel.service.maglev.internal.floating.NotifyCommands.Standing;
import carousel.service.maglev.internal.floating.NotifyCommands.State;
import carousel.service.maglev.internal.floating.OwnerRequirements.Verdict;
import carousel.service.maglev.internal.host.NeighbourPort;
import carousel.service.maglev.internal.plane.FloatingNetwork;
import carousel.service.maglev.internal.plane.FloatingNetwork.Lease;
import carousel.service.maglev.internal.plane.FloatingNetwork.Place;
import carousel.service.maglev.internal.plane.SubnetRoutes;
import carousel.service.maglev.internal.reconcile.AddressReadiness;
import carousel.service.maglev.internal.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.reconcile.AddressReadiness.Status;
import carousel.service.maglev.internal.reconcile.Problem;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass that compares the host with this node's share of the floating addresses and repairs the difference. A
 * problem with one address does not affect the others.
 */
final class FloatingPass {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** How long a node stays out of the election after the kernel has rejected its address. */
    private static final long REJECTION_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** For this long after a change of the owner, the kernel of a killed owner may still answer. */
    private static final long HANDOVER_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** What the passes remember about one address. */
    private static final class Slot {
        final AddressWatch watch = new AddressWatch();

        /** Where this node serves the address; null if it does not. */
        @Nullable
        Place served;

        long exchanges;

        /** When this node gained the address, or when the last exchange confirmed it. */
        long electedNanos;

        long leaseNanos;
        String leaseError = "";
    }

    /** The state that outlives a pass. */
    static final class Memory {
        private final Map<InetAddress, Slot> slots = new ConcurrentHashMap<>();
        private final SubnetRoutes routes = new SubnetRoutes();
        final AddressLeases leases = new AddressLeases();
        final NeighbourPorts ports = new NeighbourPorts((address, mac) -> {
            Slot slot = slots.get(address);
            if (slot != null) {
                slot.watch.claimed(mac, System.nanoTime());
            }
        });
    }

    private final int nodeId;
    private final NodeNames names;
    private final LinkSurvey survey;
    private final Memory memory;
    private final FloatingNetwork network;
    private final AddressReadiness readiness;
    private final Assignment assignment;
    private final long nowNanos = System.nanoTime();
    private final Set<Long> ownMacs;
    private final Set<InetAddress> seen = new HashSet<>();
    private final Set<InetAddress> served = new HashSet<>();
    private final Set<Lease> leases = new HashSet<>();
    private final Map<Lease, Integer> subnets = new LinkedHashMap<>();
    private final Map<InetAddress, String> obstacles = new HashMap<>();
    private final Map<String, Standing> standings = new HashMap<>();
    private final Map<String, List<InetAddress>> servedByName = new HashMap<>();
    private final Map<InetAddress, InetAddress> ownHops = new HashMap<>();
    private final Map<InetAddress, InetAddress> standbyHops = new HashMap<>();
    private final Map<String, Fitness> fitness = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();

    FloatingPass(
            int nodeId,
            NodeNames names,
            Memory memory,
            FloatingNetwork network,
            AddressReadiness readiness,
            Assignment assignment) {
        this.nodeId = nodeId;
        this.names = names;
        survey = new LinkSurvey(network, assignment, names);
        this.memory = memory;
        this.network = network;
        this.readiness = readiness;
        this.assignment = assignment;
        ownMacs = new HashSet<>(network.macAddresses());
        memory.leases.compare(network.leases(), nowNanos);
    }

    /** Handles one set of addresses. */
    void visit(FloatingSettings floating, Verdict verdict, Lifetime lifetime) {
        Status requirements = verdict.status();
        int earlierProblems = problems.size();
        boolean hasFailed = requirements.level() == Level.BLOCKED && verdict.abstention() == Abstention.NONE;
        if (hasFailed) {
            problems.add(new Problem("floating " + floating.name(), requirements.reason()));
        }
        verdict.warnings().forEach(warning -> problems.add(new Problem("floating " + floating.name(), warning)));
        int usable = 0;
        boolean isPending = false;
        for (Address address : floating.addresses()) {
            seen.add(address.address());
            if (hasFailed) {
                obstacles.put(address.address(), requirements.reason());
            }
            try {
                Level level = visit(floating, address, requirements.level(), lifetime);
                usable += level == Level.READY ? 1 : 0;
                isPending |= level == Level.PENDING;
            } catch (IOException e) {
                block(address, String.valueOf(e.getMessage()));
            }
        }
        boolean hasProblem = problems.size() > earlierProblems;
        Fitness result = new Fitness(
                usable,
                floating.addresses().size(),
                isPending || (usable > 0 && verdict.isPending()),
                verdict.priorityChange(),
                hasProblem && verdict.abstention() == Abstention.SINGLETON ? Abstention.NONE : verdict.abstention());
        fitness.put(floating.name(), result);
        recordStanding(floating, result);
    }

    private void recordStanding(FloatingSettings floating, Fitness result) {
        List<InetAddress> all =
                floating.addresses().stream().map(Address::address).toList();
        List<InetAddress> own = all.stream().filter(served::contains).toList();
        boolean isBlocked = result.abstention() == Abstention.NONE
                && ((result.usable() == 0 && !result.isPending())
                        || assignment.links().cutOff().keySet().containsAll(all));
        State state = isBlocked ? State.FAULT : State.BACKUP;
        if (!own.isEmpty()) {
            state = State.MASTER;
            servedByName.put(floating.name(), own);
        }
        standings.put(
                floating.name(), new Standing(state, floating.effectivePriority(nodeId, result.priorityChange())));
    }

    private void block(Address address, String message) {
        report(address, message);
        obstacles.put(address.address(), message);
    }

    private void report(Address address, String message) {
        problems.add(new Problem("floating " + AddressText.of(address.address()), message));
    }

    private Level visit(FloatingSettings floating, Address address, Level requirements, Lifetime lifetime) throws IOException {
        InetAddress ip = address.address();
        Slot slot = memory.slots.computeIfAbsent(ip, key -> new Slot());
        FloatingSettings.Interfaces interfaces = floating.interfacesOf(address);
        Place place = network.place(ip, interfaces.names(), interfaces.key());
        ownMacs.add(place.mac());
        NeighbourPorts.Entry entry = memory.ports.use(place, ip);
        NeighbourPort port = entry.port();
        if (floating.verifiesLink()) {
            survey.add(entry, place, ip);
        }
        if (isLeased(address)) {
            checkLeasable(address, slot);
        }
        Level level = address.isBalanced() ? worse(requirements, balancing(address)) : requirements;
        boolean isAssigned = assignment.owned().contains(floating.name());
        Set<Long> owners = isAssigned && isHandedOver(slot)
                ? Set.of()
                : assignment.ownerMacs().getOrDefault(floating.name(), Set.of());
        slot.watch.update(mac -> ownMacs.contains(mac) || owners.contains(mac), assignment.isSettled(), nowNanos);
        level = worse(level, exclusivity(address, place, slot));
        if (level == Level.READY && address.isBalanced()) {
            place.ownAddress().ifPresent(own -> ownHops.put(ip, own));
        }
        boolean isOwner = level == Level.READY && isAssigned;
        if (isOwner) {
            serve(address, place, slot, lifetime);
        }
        try {
            if (isOwner) {
                announce(port, ip, slot.watch, floating.announcements());
            }
            if (slot.watch.takeProbe(isOwner, nowNanos)) {
                port.probe(ip, place.ownAddress().orElse(InetAddress.getByAddress(new byte[ip.getAddress().length])));
            }
        } catch (IOException e) {
            report(address, "Cannot send on " + place.name() + " (" + e.getMessage() + "). Check the interface.");
        }
        return level;
    }

    private void announce(
            NeighbourPort port, InetAddress ip, AddressWatch watch, FloatingSettings.Announcements settings)
            throws IOException {
        try {
            for (int left = watch.takeAnnouncements(settings, nowNanos); left > 0; left--) {
                port.announce(ip);
            }
        } catch (IOException e) {
            watch.restartAnnouncements(); // the announcements of many addresses can fill the send buffer
            throw e;
        }
    }

    /** Returns whether this node has served an address for so long that no former owner may still answer. */
    private boolean isHandedOver(Slot slot) {
        return slot.served != null
                && slot.exchanges == assignment.exchanges()
                && nowNanos - slot.electedNanos >= HANDOVER_NANOS;
    }

    /** Returns whether the owner puts an address on its interface, because the host itself must get packets. */
    private boolean isLeased(Address address) {
        return !address.isBalanced()
                || readiness.configuration().addresses().stream()
                        .anyMatch(service ->
                                service.otherPortsLocal() && service.address().equals(address.address()));
    }

    private static Level worse(Level first, Level second) {
        return first.compareTo(second) <= 0 ? first : second;
    }

    private Level balancing(Address address) {
        Status status = readiness.forOwner(address.address());
        if (!readiness.addresses().containsKey(address.address())) {
            report(address, "This node does not balance the address. Give it a key maglev.tunnel.ID, or priority 0.");
        }
        return status.level();
    }

    private void checkLeasable(Address address, Slot slot) throws IOException {
        Optional<String> holder = network.otherHolder(address.address(), address.isBalanced());
        if (holder.isPresent()) {
            throw new IOException("The address is already configured on " + holder.get()
                    + ". Remove it there, and stop any other program that manages it, such as keepalived.");
        }
        if (!slot.leaseError.isEmpty() && nowNanos - slot.leaseNanos < REJECTION_NANOS) {
            throw new IOException(slot.leaseError);
        }
    }

    private Level exclusivity(Address address, Place place, Slot slot) {
        AddressWatch watch = slot.watch;
        if (watch.rival().isEmpty()) {
            return watch.isFree() ? Level.READY : Level.PENDING;
        }
        long mac = watch.rival().getAsLong();
        byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(mac).array();
        String where = HexFormat.ofDelimiter(":").formatHex(bytes, 2, Long.BYTES) + " on " + place.name();
        Integer node = assignment.nodeIdsByMac().get(mac);
        String message = node != null && slot.served != null
                ? "Conflict: the address has two owners, this node and " + names.describe(node) + " with " + where
                        + ". If the ring is partitioned, repair its network. Otherwise remove the address there."
                : "Another host (" + where
                        + ") already answers for the address. Remove the address there, or choose an unused one.";
        message += address.isBalanced() ? " If that host is a backend, set arp_ignore = 1 on it." : "";
        if (watch.isFree()) {
            report(address, message);
            return Level.READY;
        }
        block(address, message);
        return Level.BLOCKED;
    }

    private void serve(Address address, Place place, Slot slot, Lifetime lifetime) throws IOException {
        InetAddress ip = address.address();
        boolean isNew = slot.served == null || slot.served.index() != place.index() || slot.served.mac() != place.mac();
        InetAddress hop = assignment.standbyHops().get(ip);
        if (hop != null && place.ownAddress().isPresent()) {
            standbyHops.put(ip, hop);
        }
        // The kernel never sees a unicast neighbour solicitation for a balanced address, because ICMP is diverted.
        if (!isLeased(address) || (address.isBalanced() && ip instanceof Inet6Address)) {
            memory.ports.answerFor(place, ip);
        }
        if (isLeased(address)) {
            Lease lease = Lease.of(ip, address.prefixLength(), place);
            boolean wasMissing = lease(lease, place, slot, lifetime);
            if (network.needsRoute(lease, address.prefixLength())) {
                subnets.put(lease, address.prefixLength());
            }
            if (wasMissing && !isNew) {
                LOG.info("Restored the floating address {} on {}.", AddressText.of(ip), place.name());
                slot.watch.restartAnnouncements();
            }
        }
        if (isNew) {
            LOG.info("Serving the floating address {} on {}.", AddressText.of(ip), place.name());
        }
        if (isNew || slot.exchanges != assignment.exchanges()) {
            slot.watch.restartAnnouncements();
            slot.electedNanos = nowNanos;
        }
        slot.served = place;
        slot.exchanges = assignment.exchanges();
        served.add(ip);
    }

    /** Puts a plain address on its interface, or renews it. Returns whether it was missing. */
    private boolean lease(Lease lease, Place place, Slot slot, Lifetime lifetime) throws IOException {
        boolean isMissing = !network.leases().contains(lease);
        if (memory.leases.isDue(lease, lifetime, nowNanos)) {
            slot.leaseNanos = nowNanos;
            try {
                if (network.precedesHostAddresses(lease)) {
                    network.end(lease); // the kernel appends a new address
                }
                network.renew(lease, lifetime.seconds());
                memory.leases.renewed(lease, lifetime, nowNanos);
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
        attempt(() -> survey.run(nodeId, seen, served, nowNanos));
        problems.addAll(survey.problems());
        obstacles.putAll(survey.obstacles());
        attempt(memory.ports::endPass);
        memory.leases.retain(leases);
        problems.addAll(memory.leases.problems());
        for (Lease lease : network.leases()) {
            if (!leases.contains(lease)) {
                attempt(() -> network.end(lease));
            }
        }
        attempt(() -> network.setSubnetRoutes(memory.routes, subnets));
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

    /** Returns whether a probe or an announcement is due within a second. */
    boolean isBusy() {
        return survey.isInDoubt()
                || fitness.values().stream().anyMatch(Fitness::isPending)
                || memory.slots.values().stream().anyMatch(slot -> slot.served != null && slot.watch.isAnnouncing());
    }

    /** Returns whether the node probes other nodes. */
    boolean isProbingNodes() {
        return survey.hasPeers();
    }

    Ability ability() {
        Set<InetAddress> lastResort =
                seen.stream().filter(readiness::isLastResort).collect(Collectors.toUnmodifiableSet());
        return new Ability(
                Map.copyOf(fitness),
                new Presence(Set.copyOf(ownMacs), Map.copyOf(ownHops)),
                new LinkReport(survey.links(), lastResort),
                Map.copyOf(obstacles));
    }

    /** Returns this node's state for each set, by name. */
    Map<String, Standing> standings() {
        return standings;
    }

    /** Returns the addresses that this node serves, by the name of their set. */
    Map<String, List<InetAddress>> servedAddresses() {
        return servedByName;
    }

    List<Problem> problems() {
        return List.copyOf(problems);
    }

    /** Returns whether the node answers for an address that the data planes forward. */
    boolean servesBalancedAddress() {
        return served.stream().anyMatch(readiness.addresses()::containsKey);
    }
}
