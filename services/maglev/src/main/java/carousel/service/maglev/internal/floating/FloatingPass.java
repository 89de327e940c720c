package carousel.service.maglev.internal.floating;

import carousel.api.internal.NodeNames;
import carousel.api.internal.config.AddressText;
import carousel.service.maglev.internal.common.agreement.LinkReport;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.config.FloatingSettings.Address;
import carousel.service.maglev.internal.common.config.LinkLocalIds;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Status;
import carousel.service.maglev.internal.common.reconcile.Problem;
import carousel.service.maglev.internal.floating.AddressProbes.Target;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import carousel.service.maglev.internal.floating.FloatingNetwork.Lease;
import carousel.service.maglev.internal.floating.FloatingNetwork.Place;
import carousel.service.maglev.internal.floating.NotifyCommands.Standing;
import carousel.service.maglev.internal.floating.NotifyCommands.State;
import carousel.service.maglev.internal.floating.OwnerRequirements.Verdict;
import carousel.service.maglev.internal.floating.Ownership.Candidate;
import carousel.service.maglev.internal.floating.Ownership.Condition;
import carousel.service.maglev.internal.floating.Ownership.Decision;
import carousel.service.maglev.internal.floating.ProbeBudget.Offer;
import carousel.service.maglev.internal.floating.ProbeBudget.Pace;
import carousel.service.maglev.internal.floating.ProbeBudget.Purpose;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    /** The longest {@link Rest}. It exceeds the interval of the reconcile loop, whose passes end a rest anyway. */
    private static final long MAX_REST_NANOS = TimeUnit.SECONDS.toNanos(6);

    /**
     * The shortest time between two checks of an address's routes, and before the first, because the kernel adds the
     * local route of an IPv6 address asynchronously. Route events would flood the node on a BGP router.
     */
    private static final long ROUTE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** What the passes remember about one address. */
    private static final class Slot {
        /** Where this node serves the address; null if it does not. */
        @Nullable
        Place served;

        long leaseNanos;
        String leaseError = "";
        long routesCheckedNanos;
        boolean lacksLocalRoute;
        final SubnetRoute subnetRoute = new SubnetRoute();

        Slot(long nowNanos) {
            routesCheckedNanos = nowNanos - ROUTE_CHECK_NANOS;
        }
    }

    /** An address whose interface works. */
    private record Site(Address address, Place place, NeighbourPorts.Entry entry, AddressWatch watch) {}

    /** The state that outlives a pass. Like a pass, it refers to addresses by {@link Address#id}. */
    static final class Memory {
        private final Map<InetAddress, Slot> slots = new HashMap<>();
        private final Map<InetAddress, AddressWatch> watches = new ConcurrentHashMap<>();
        private final Map<String, Ownership> ownerships = new HashMap<>();

        /** By name, the stand-ins for the sections without an address. */
        private final Map<String, AddressWatch> standIns = new HashMap<>();

        final ProbeBudget budget = new ProbeBudget();
        private final NeighbourPorts ports;
        final AddressLeases leases = new AddressLeases();

        Memory(RestGuard rest) {
            ports = new NeighbourPorts(watches, rest);
        }

        /** Returns whether all probes have had a response, and no unexpected host has claimed an address. */
        boolean isUndisturbed() {
            ports.drain(); // a response that the port's thread has yet to read would cost a pass
            boolean isAnswered = ports.isAnswered();
            for (AddressWatch watch : watches.values()) {
                if (!watch.forgetExpectedClaims()) {
                    return false;
                }
            }
            return isAnswered;
        }

        /** Returns whether a node outside this ring would take the addresses of a section. */
        boolean hasContender(String name, long nowNanos) {
            Ownership ownership = ownerships.get(name);
            return ownership != null && ownership.hasContender(nowNanos);
        }

        /** Stops responding and forgets what this node has served, after a pass has failed. */
        void reset() {
            ports.closeAll();
            budget.discard();
            watches.clear();
            standIns.clear();
            ownerships.clear();
        }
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
    private final Set<InetAddress> doubtful = new HashSet<>();
    private final Map<Lease, FloatingSettings> leases = new HashMap<>();
    private final Map<InetAddress, String> obstacles = new HashMap<>();
    private final Map<String, Standing> standings = new HashMap<>();
    private final Map<String, List<InetAddress>> servedByName = new HashMap<>();
    private final Map<InetAddress, InetAddress> ownHops = new HashMap<>();
    private final Map<InetAddress, InetAddress> standbyHops = new HashMap<>();
    private final Map<String, Fitness> fitness = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();
    private boolean isUrgent;
    private boolean isBusy;
    private boolean hasSentAll;

    /** The time until a probe for an address or an announcement needs the next pass. */
    private long restNanos = MAX_REST_NANOS;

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
        memory.ports.drain();
        memory.leases.compare(network.leases(), nowNanos);
    }

    /** Handles one set of addresses. {@code spareChecks} is the result of {@link SpareChecks}. */
    void visit(FloatingSettings floating, Verdict verdict, Status spareChecks, Lifetime lifetime) {
        String name = floating.name();
        Status requirements = verdict.status();
        Status reported = verdict.abstention() == Abstention.NONE ? requirements : spareChecks;
        if (reported.level() == Level.BLOCKED) {
            problems.add(new Problem("floating " + name, reported.reason()));
            floating.addresses().forEach(address -> obstacles.put(address.id(), reported.reason()));
        }
        verdict.warnings().forEach(warning -> problems.add(new Problem("floating " + name, warning)));
        if (verdict.isUnchecked()) {
            doubtful.addAll(floating.rankedIds());
        }
        List<Site> sites = new ArrayList<>();
        List<Candidate> candidates = new ArrayList<>();
        for (Address address : floating.addresses()) {
            candidates.add(inspect(floating, address, requirements.level(), sites));
        }
        if (candidates.isEmpty()) {
            AddressWatch standIn = memory.standIns.computeIfAbsent(name, key -> new AddressWatch());
            candidates.add(new Candidate(standIn, Condition.of(requirements.level()), false));
        }
        Ownership ownership = memory.ownerships.computeIfAbsent(name, key -> new Ownership(nodeId));
        Decision decision =
                ownership.decide(floating, assignment, verdict.priorityChange(), ownMacs, candidates, nowNanos);
        boolean isRejected = false;
        for (Site site : sites) {
            isRejected |= !apply(floating, site, lifetime);
        }
        if (floating.isProbed()) {
            List<Target> targets = sites.stream().map(this::target).toList();
            restNanos = Math.min(
                    restNanos, AddressProbes.offer(ownership, targets, assignment.peers(), memory.budget, nowNanos));
            isUrgent |= ownership.isTaking();
        }
        isBusy |= decision.isWaiting()
                || (decision.isMaster() && assignment.peers().mayBePartitioned());
        boolean isMaster = decision.isMaster()
                && (!isRejected || sites.stream().anyMatch(site -> site.watch().isServed()));
        fitness.put(
                name,
                new Fitness(
                        decision.usable(),
                        floating.size(),
                        decision.isPending() || (decision.usable() > 0 && verdict.isPending()),
                        verdict.priorityChange(),
                        verdict.abstention(),
                        !isMaster || decision.isRestoring(),
                        verdict.abstention() == Abstention.SINGLETON ? outlook(floating, spareChecks) : Level.READY));
        recordStanding(floating, isMaster, decision.isWaiting(), ownership.claims());
    }

    /** Returns whether a spare could serve every address if the singleton ran here. */
    private Level outlook(FloatingSettings floating, Status checks) {
        Level level = checks.level();
        for (Address address : floating.addresses()) {
            AddressWatch watch = Objects.requireNonNull(memory.watches.get(address.id()));
            if (obstacles.containsKey(address.id())) {
                level = Level.BLOCKED;
            } else if (floating.isProbed() && !watch.isCleared()) {
                level = worse(level, Level.PENDING);
                isBusy |= !watch.isExamined();
            }
            level = address.isBalanced() ? worse(level, readiness.forSpare(address.address())) : level;
        }
        return level;
    }

    private void recordStanding(FloatingSettings floating, boolean isMaster, boolean isWaiting, long claims) {
        Fitness result = Objects.requireNonNull(fitness.get(floating.name()));
        List<InetAddress> all = floating.ids();
        boolean isCutOff =
                !all.isEmpty() && assignment.links().cutOff().keySet().containsAll(all);
        boolean isFaulty = result.abstention() == Abstention.NONE && ((result.usable() == 0 && !isWaiting) || isCutOff);
        State state = isFaulty || result.outlook() == Level.BLOCKED ? State.FAULT : State.BACKUP;
        if (isMaster) {
            state = State.MASTER;
            servedByName.put(
                    floating.name(),
                    all.stream()
                            .filter(served::contains)
                            .map(LinkLocalIds::addressOf)
                            .toList());
        }
        int priority = floating.effectivePriority(nodeId, result.priorityChange());
        standings.put(floating.name(), new Standing(state, priority, claims));
    }

    private void block(Address address, String message) {
        report(address, message);
        obstacles.put(address.id(), message);
    }

    private void report(Address address, String message) {
        problems.add(new Problem("floating " + AddressText.of(address.address()), message));
    }

    /** Finds out whether this host could serve an address. Adds it to {@code sites} if its interface works. */
    private Candidate inspect(FloatingSettings floating, Address address, Level requirements, List<Site> sites) {
        InetAddress ip = address.address();
        seen.add(address.id());
        AddressWatch watch = memory.watches.computeIfAbsent(address.id(), key -> new AddressWatch());
        watch.setAnsweredByKernel(isLeased(address));
        FloatingSettings.Interfaces interfaces = floating.interfacesOf(address);
        Site site;
        try {
            Place place = network.place(ip, interfaces.names(), interfaces.key());
            ownMacs.add(place.mac());
            site = new Site(address, place, memory.ports.use(place, address), watch);
        } catch (IOException e) {
            block(address, String.valueOf(e.getMessage()));
            watch.forget();
            return new Candidate(watch, Condition.BROKEN, false);
        }
        sites.add(site);
        if (floating.verifiesLink()) {
            survey.add(site.entry(), site.place(), address.id());
        }
        Condition condition =
                Condition.of(address.isBalanced() ? worse(requirements, balancing(address)) : requirements);
        if (isLeased(address)) {
            condition = worse(condition, leasability(address, site.place()));
        }
        if (condition == Condition.READY && address.isBalanced()) {
            site.place().ownAddress().ifPresent(own -> ownHops.put(ip, own));
        }
        boolean isMissing =
                isLeased(address) && !network.hasAddress(network.leaseFor(ip, address.prefixLength(), site.place()));
        checkRoutes(floating, site, !address.isBalanced() && !isMissing);
        return new Candidate(watch, condition, isMissing);
    }

    /**
     * Checks the routes of an address, whose loss the probes cannot detect. The route to the subnet belongs to the
     * host, so the node does not restore it, but becomes the last resort for the section.
     */
    private void checkRoutes(FloatingSettings floating, Site site, boolean hasPlainLease) {
        Slot slot = slot(site.address());
        InetAddress ip = site.address().address();
        Place place = site.place();
        if (nowNanos - slot.routesCheckedNanos >= ROUTE_CHECK_NANOS) {
            slot.routesCheckedNanos = nowNanos;
            attempt(() -> {
                if (hasPlainLease) {
                    Lease lease = network.leaseFor(ip, site.address().prefixLength(), place);
                    slot.lacksLocalRoute = network.lacksLocalRoute(lease);
                    if (!slot.lacksLocalRoute) {
                        slot.subnetRoute.checkLease(network, ip, place);
                    }
                } else {
                    slot.subnetRoute.checkHost(network, ip, place);
                }
            });
        }
        if (slot.subnetRoute.isLost()) {
            doubtful.addAll(floating.rankedIds());
            block(
                    site.address(),
                    "This host has lost its route to the subnet on " + place.name() + ", so its responses may not"
                            + " reach clients there. Restore the route, or restart the interface. If a gateway replaces"
                            + " the route on purpose, restart the node.");
        }
    }

    private Slot slot(Address address) {
        return memory.slots.computeIfAbsent(address.id(), key -> new Slot(nowNanos));
    }

    /** Serves an address if that was decided, and reports its other holders. Returns false if the kernel rejects it. */
    private boolean apply(FloatingSettings floating, Site site, Lifetime lifetime) {
        AddressWatch watch = site.watch();
        isBusy |= !watch.holders().isEmpty();
        if (watch.isLasting()) {
            String message = HolderMessages.describe(floating, site.address(), site.place(), watch, assignment, names);
            report(site.address(), message);
            if (!watch.isServed()) {
                obstacles.putIfAbsent(site.address().id(), message);
            }
        }
        if (!watch.isServed()) {
            return true;
        }
        try {
            serve(floating, site, lifetime);
        } catch (IOException e) {
            watch.setServed(false);
            block(site.address(), String.valueOf(e.getMessage()));
            return false;
        }
        announce(site, floating.announcements());
        return true;
    }

    private Target target(Site site) {
        InetAddress ip = site.address().address();
        boolean isNodeMissing = site.entry().watch().missesNode(nowNanos);
        return new Target(
                site.watch(),
                site.entry().key(),
                isNodeMissing,
                tag -> send(site, () -> {
                    InetAddress unspecified = InetAddress.getByAddress(new byte[ip.getAddress().length]);
                    site.entry().port().probe(ip, site.place().ownAddress().orElse(unspecified), tag);
                }));
    }

    private void announce(Site site, FloatingSettings.Announcements settings) {
        AnnouncementSchedule schedule = site.watch().announcements;
        Change frame = () -> site.entry().port().announce(site.address().address());
        for (int left = schedule.takeFirstFrames(settings, nowNanos); left > 0; left--) {
            if (!send(site, frame)) {
                schedule.restart(); // the announcements of many addresses can fill the send buffer
                break;
            }
        }
        Offer refresh = new Offer(Pace.ROUTINE, Purpose.ANNOUNCEMENT, schedule.idleNanos(nowNanos), sentNanos -> {
            if (send(site, frame)) {
                schedule.refreshed(sentNanos);
            }
        });
        for (int left = schedule.dueRefreshFrames(settings, site.watch().isLasting(), nowNanos); left > 0; left--) {
            memory.budget.offer(site.place().index(), refresh);
        }
        isBusy |= schedule.isAnnouncing();
        restNanos = Math.min(restNanos, schedule.nanosUntilNext(settings, nowNanos));
    }

    /** Sends a frame, and returns whether that has succeeded. */
    private boolean send(Site site, Change frame) {
        try {
            frame.apply();
            return true;
        } catch (IOException e) {
            report(
                    site.address(),
                    "Cannot send on " + site.place().name() + " (" + e.getMessage() + "). Check the interface.");
            return false;
        }
    }

    /** Returns whether the owner puts an address on its interface, because the host itself must get packets. */
    private boolean isLeased(Address address) {
        return !address.isBalanced() || readiness.hasLocalPorts(address.address());
    }

    private static <T extends Comparable<T>> T worse(T first, T second) {
        return first.compareTo(second) <= 0 ? first : second;
    }

    private Level balancing(Address address) {
        Status status = readiness.forOwner(address.address());
        if (!readiness.addresses().containsKey(address.address())) {
            report(address, "This node does not balance the address. Give it a key maglev.tunnel.ID, or priority 0.");
        }
        return status.level();
    }

    private Condition leasability(Address address, Place place) {
        Optional<String> holder = network.otherHolder(address.address(), address.isBalanced(), place);
        if (holder.isPresent()) {
            block(
                    address,
                    "The address is already configured on " + holder.get()
                            + ". Remove it there, and stop any other program that manages it, such as keepalived.");
            return Condition.TAKEN;
        }
        Slot slot = memory.slots.get(address.id());
        if (slot != null && !slot.leaseError.isEmpty() && nowNanos - slot.leaseNanos < REJECTION_NANOS) {
            block(address, slot.leaseError);
            return Condition.BROKEN;
        }
        Optional<String> denial = memory.leases.denial(network);
        denial.ifPresent(cause -> block(address, AddressLeases.describeRejection(place, cause)));
        return denial.isPresent() ? Condition.BROKEN : Condition.READY;
    }

    private void serve(FloatingSettings floating, Site site, Lifetime lifetime) throws IOException {
        Address address = site.address();
        Place place = site.place();
        InetAddress ip = address.address();
        Slot slot = slot(address);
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
            Lease lease = network.leaseFor(ip, address.prefixLength(), place);
            lease(lease, place, slot, lifetime);
            leases.put(lease, floating);
        }
        if (isNew) {
            LOG.info("Serving the floating address {} on {}.", AddressText.of(ip), place.name());
            site.watch().announcements.restart();
        }
        slot.served = place;
        served.add(address.id());
    }

    /** Puts a plain address on its interface, or renews it. */
    private void lease(Lease lease, Place place, Slot slot, Lifetime lifetime) throws IOException {
        if (slot.lacksLocalRoute) {
            LOG.warn(
                    "Another program has deleted the local route of the floating address {}. Adding the address again.",
                    AddressText.of(lease.address()));
        }
        boolean mustRecreate = slot.lacksLocalRoute || network.precedesHostAddresses(lease);
        slot.lacksLocalRoute = false;
        if (mustRecreate || !network.hasAddress(lease)) {
            slot.routesCheckedNanos = nowNanos;
        }
        if (mustRecreate || memory.leases.isDue(lease, lifetime, nowNanos)) {
            slot.leaseNanos = nowNanos;
            try {
                if (mustRecreate) {
                    network.end(lease); // the kernel appends a new address, and adds its routes
                }
                network.renew(lease, lifetime.seconds());
                memory.leases.renewed(lease, lifetime, nowNanos);
                slot.leaseError = "";
            } catch (IOException e) {
                slot.leaseError = AddressLeases.describeRejection(place, String.valueOf(e.getMessage()));
                throw new IOException(slot.leaseError, e);
            }
        }
    }

    /** Releases every address that no {@link #visit} has served. */
    void finish() {
        memory.slots.forEach((id, slot) -> {
            if (slot.served != null && !served.contains(id)) {
                slot.served = null;
                slot.lacksLocalRoute = false;
                LOG.info("Released the floating address {}.", AddressText.of(LinkLocalIds.addressOf(id)));
            }
        });
        memory.slots.keySet().retainAll(seen);
        memory.watches.keySet().retainAll(seen);
        memory.ownerships.keySet().retainAll(fitness.keySet());
        memory.standIns.keySet().retainAll(fitness.keySet());
        attempt(() -> survey.offerProbes(nodeId, seen, memory.budget, nowNanos));
        attempt(memory.ports::endPass);
        memory.leases.retain(leases.keySet());
        problems.addAll(memory.leases.problems());
        for (Lease lease : network.leases()) {
            if (!leases.containsKey(lease)) {
                attempt(() -> network.end(lease));
            }
        }
        // After the release, so that a waiting node finds the address free when a probe of this node reaches it.
        hasSentAll = memory.budget.send(System.nanoTime());
        survey.evaluate(served);
        problems.addAll(survey.problems());
        obstacles.putAll(survey.obstacles());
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

    /** Returns whether a takeover, or the end of a conflict, waits for the response to a probe. */
    boolean isUrgent() {
        return isUrgent || memory.watches.values().stream().anyMatch(AddressWatch::isInDoubt);
    }

    /** Returns whether a probe or an announcement is due within a second, or another holder may appear or vanish. */
    boolean isBusy() {
        return isBusy || survey.isInDoubt() || fitness.values().stream().anyMatch(Fitness::isPending);
    }

    /** Returns whether the node probes other nodes. */
    boolean isProbingNodes() {
        return survey.hasPeers();
    }

    /**
     * Returns whether the next pass may wait for an event or a probe. With a pool, the events of the network could
     * wait for the build of a lookup table.
     */
    boolean mayRest() {
        return !isUrgent()
                && !isBusy()
                && isProbingNodes()
                && survey.isHealthy()
                && hasSentAll
                && problems.isEmpty()
                && network.isQuiet()
                && readiness.configuration().pools().isEmpty();
    }

    /** Returns the rest that follows this pass if {@link #mayRest}. */
    Rest rest(long regularMillis) {
        return new Rest(memory, network, survey, assignment, leases, regularMillis, nowNanos + restNanos);
    }

    Ability ability() {
        Set<InetAddress> lastResort = Stream.concat(seen.stream().filter(readiness::isLastResort), doubtful.stream())
                .collect(Collectors.toUnmodifiableSet());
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
