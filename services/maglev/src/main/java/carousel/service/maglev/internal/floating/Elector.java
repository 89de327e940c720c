package carousel.service.maglev.internal.floating;

import carousel.api.cpg.GroupMember;
import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.BalancerStatus.Role;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Claimed;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.ElectionMessage;
import carousel.service.maglev.internal.common.agreement.LinkReport;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Bid;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Tenure;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import carousel.service.maglev.internal.floating.FloatingHost.Peers;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Represents this node in the {@link OwnerElection}: sends its candidacy, and passes the result to the {@link
 * FloatingHost}. It sends nothing while no floating address is configured. It decides again after each event, and
 * by a timer only while a decision depends on the time. Use only on the event loop.
 */
public final class Elector {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long this node's first checks may delay the first election of an address. */
    private static final long MAX_PENDING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long an exchange waits for a member that does not understand the configuration. */
    private static final long EXCHANGE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final int nodeId;
    private final EventLoop loop;
    private final BooleanSupplier isQuorate;
    private final Consumer<ElectionMessage> group;
    private final FloatingHost host;
    private final OwnerElection election = new OwnerElection();
    private final Incumbents incumbents = new Incumbents();
    private final Reachability reachability;
    private final LoopTimer refreshTimer;
    private final LoopTimer repeatTimer;
    private final LoopTimer exchangeTimeout;

    /** By name, since when this node has been able to serve without interruption. */
    private final Map<String, Long> eligibleSinceNanos = new HashMap<>();

    /** By node id, the MAC addresses of the present and former members. */
    private final Map<Integer, Set<Long>> memberMacs = new HashMap<>();

    private final Map<String, OptionalInt> loggedOwners = new HashMap<>();
    private List<FloatingSettings> settings = List.of();
    private Ability ability = Ability.NONE;
    private Assignment assignment = Assignment.NONE;
    private Set<Integer> memberIds = Set.of();
    private boolean isStopped;
    private boolean isMerging;
    private boolean isHostStalled;
    private long foreignClaims;

    /** When the membership or the configuration last changed. */
    private long changedNanos;

    /** The last candidacy that was sent to the current members, or null. */
    private @Nullable OwnerCandidacy sent;

    /** The same for the report. */
    private @Nullable LinkReport sentReport;

    /** {@code group} multicasts to all members, including this one. */
    public Elector(
            int nodeId, EventLoop loop, BooleanSupplier isQuorate, Consumer<ElectionMessage> group, FloatingHost host) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.isQuorate = isQuorate;
        this.group = group;
        this.host = host;
        reachability = new Reachability(nodeId);
        refreshTimer = loop.newTimer(this::refresh);
        repeatTimer = loop.newTimer(this::repeatAssignment);
        exchangeTimeout = loop.newTimer(this::endExchange);
    }

    public void configure(List<FloatingSettings> now) {
        if (!now.equals(settings)) {
            settings = now;
            changedNanos = loop.nanoTime();
            Set<String> names = now.stream().map(FloatingSettings::name).collect(Collectors.toSet());
            eligibleSinceNanos.keySet().retainAll(names);
            loggedOwners.keySet().retainAll(names);
            refresh();
        }
    }

    public void abilityChanged(Ability now) {
        ability = now;
        refresh();
    }

    /** Sets whether the host's passes have stopped, so that its last {@link Ability} is out of date. */
    public void setHostStalled(boolean isStalled) {
        if (isStalled != isHostStalled) {
            isHostStalled = isStalled;
            refresh();
        }
    }

    /** Starts an exchange. {@code members} is empty if this node has left the group. */
    public void membershipChanged(List<GroupMember> members) {
        election.membershipChanged(members);
        Set<Integer> ids = members.stream().map(GroupMember::nodeId).collect(Collectors.toUnmodifiableSet());
        // A node can leave and join in one change.
        isMerging |= ids.size() >= memberIds.size() || !memberIds.containsAll(ids);
        memberIds = ids;
        incumbents.membershipChanged(ids);
        reachability.membershipChanged(members);
        sent = null;
        sentReport = null;
        changedNanos = loop.nanoTime();
        exchangeTimeout.start(EXCHANGE_TIMEOUT_NANOS);
        refresh();
    }

    private void endExchange() {
        OwnerCandidacy last = sent;
        if (election.isExchanging()) {
            exchangeTimeout.start(EXCHANGE_TIMEOUT_NANOS);
            if (last != null) {
                group.accept(new OwnerCandidacy(last.view(), true, last.bids(), last.presence()));
            }
        }
    }

    public void delivered(GroupMember sender, ElectionMessage message) {
        if (message instanceof OwnerCandidacy candidacy) {
            apply(sender, candidacy);
        } else if (message instanceof LinkReport report && election.isMember(sender)) {
            reachability.delivered(sender, report);
        } else if (message instanceof Claimed claimed && sender.nodeId() != nodeId && isElected(claimed.name())) {
            foreignClaims++;
        }
        refresh();
    }

    /**
     * Tells the members that this node's commands for the state MASTER have finished. If the section has moved meanwhile,
     * they may have undone those of the new owner, which then repeats its own.
     */
    public void claimed(String name) {
        if (!isStopped && !memberIds.isEmpty()) {
            group.accept(new Claimed(name));
        }
    }

    private boolean isElected(String name) {
        return election.owner(name).filter(member -> member.nodeId() == nodeId).isPresent();
    }

    private void apply(GroupMember sender, OwnerCandidacy candidacy) {
        election.delivered(sender, candidacy);
        if (isMerging && !election.isExchanging()) {
            isMerging = false;
            foreignClaims++;
        }
        // A candidacy for an earlier membership may have lost the report that preceded it.
        if (election.isMember(sender) && candidacy.view() == election.view()) {
            reachability.delivered(sender, candidacy);
            memberMacs.put(sender.nodeId(), candidacy.presence().macAddresses());
            if (sender.nodeId() != nodeId) {
                incumbents.delivered(sender.nodeId(), candidacy, loop.nanoTime());
            }
        }
    }

    /** Updates the host's assignment and this node's candidacy. Call it when quorum changes. */
    public void refresh() {
        if (isStopped) {
            return;
        }
        boolean hasQuorum = isQuorate.getAsBoolean();
        long now = loop.nanoTime();
        reachability.update(settings, ability.links(), now);
        assignment = assign(hasQuorum);
        host.assign(assignment);
        SortedMap<String, Bid> bids = new TreeMap<>();
        for (FloatingSettings floating : settings) {
            bids.put(floating.name(), bid(floating, mayOwn(floating, hasQuorum)));
            logOwner(floating, mayOwn(floating, hasQuorum));
        }
        Optional<Long> verdictNanos = reachability.nanosUntilVerdict(now);
        if (verdictNanos.isPresent() || dependsOnTime(hasQuorum, bids, now)) {
            refreshTimer.start(verdictNanos.orElse(REFRESH_NANOS));
        } else {
            refreshTimer.cancel();
        }
        scheduleRepetition();
        OwnerCandidacy candidacy = new OwnerCandidacy(election.view(), false, bids, ability.presence());
        if (memberIds.isEmpty() || (sent == null && bids.isEmpty())) {
            return;
        }
        if (!ability.links().equals(sentReport)) {
            sentReport = ability.links();
            group.accept(ability.links());
        }
        if (!candidacy.equals(sent)) {
            sent = candidacy;
            group.accept(candidacy);
        }
    }

    /** Returns whether a later refresh may decide differently without an event. A renewed lease may cause none. */
    private boolean dependsOnTime(boolean hasQuorum, Map<String, Bid> bids, long now) {
        boolean awaitsPreemption = settings.stream()
                .filter(floating -> floating.preemption().appliesTo(nodeId))
                .map(FloatingSettings::name)
                .anyMatch(name -> eligibleSinceNanos.containsKey(name)
                        && !Objects.requireNonNull(bids.get(name)).mayPreempt());
        return !settings.isEmpty()
                && (!hasQuorum
                        || awaitsPreemption
                        || incumbents.awaitsRelease()
                        || now - changedNanos < MAX_PENDING_NANOS);
    }

    /** The timer is due at a whole second, like that of the balancer, so that both share a wake-up. */
    private void scheduleRepetition() {
        if (!assignment.owned().isEmpty() && !repeatTimer.isRunning()) {
            repeatTimer.start(REFRESH_NANOS - Math.floorMod(loop.nanoTime(), REFRESH_NANOS));
        }
    }

    /** Shows the host of an owner that the event loop runs. A suspend of the host ends the quorum without an event. */
    private void repeatAssignment() {
        if (isQuorate.getAsBoolean()) {
            host.assign(assignment);
            scheduleRepetition();
        } else {
            refresh();
        }
    }

    private Assignment assign(boolean hasQuorum) {
        Set<String> owned = new HashSet<>();
        Map<InetAddress, InetAddress> hops = new HashMap<>();
        for (FloatingSettings floating : settings) {
            String name = floating.name();
            // While the members are in doubt, a node may keep addresses but must not take any.
            boolean mayServe = mayOwn(floating, hasQuorum)
                    && (!election.isExchanging() || assignment.owned().contains(name));
            if (mayServe && isElected(name)) {
                owned.add(name);
                election.standby(name).ifPresent(standby -> addHops(floating, standby, hops));
            }
        }
        boolean isSettled = !memberIds.isEmpty() && !election.isExchanging();
        return new Assignment(
                owned, foreignClaims, isSettled, hops, peers(hasQuorum), reachability.state(), uncontested(owned));
    }

    private static boolean mayOwn(FloatingSettings floating, boolean hasQuorum) {
        return hasQuorum || !floating.needsQuorum();
    }

    private Peers peers(boolean hasQuorum) {
        Map<String, Set<Long>> ownerMacs = new HashMap<>();
        Set<String> handedOver = new HashSet<>();
        for (FloatingSettings floating : settings) {
            String name = floating.name();
            Set<Integer> owners = new HashSet<>(incumbents.of(name, loop.nanoTime()));
            // An owner that has just joined may win the exchange, and keep the addresses.
            if (!owners.isEmpty()
                    && (!election.isExchanging()
                            || assignment.peers().handedOver().contains(name))) {
                handedOver.add(name);
            }
            election.owner(name).filter(election::isMember).ifPresent(member -> owners.add(member.nodeId()));
            ownerMacs.put(
                    name,
                    owners.stream()
                            .flatMap(id -> memberMacs.getOrDefault(id, Set.of()).stream())
                            .collect(Collectors.toUnmodifiableSet()));
        }
        Map<Long, Integer> nodeIdsByMac = new HashMap<>();
        memberMacs.forEach((id, ofMember) -> ofMember.forEach(mac -> nodeIdsByMac.put(mac, id)));
        return new Peers(hasQuorum, memberIds, nodeIdsByMac, ownerMacs, handedOver);
    }

    /** Returns the sets that no other member could take over. During an exchange, the previous result stays. */
    private Set<String> uncontested(Set<String> owned) {
        return owned.stream()
                .filter(name -> election.isExchanging()
                        ? assignment.uncontested().contains(name)
                        : !election.hasContender(name))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static void addHops(FloatingSettings floating, OwnerCandidacy standby, Map<InetAddress, InetAddress> hops) {
        for (FloatingSettings.Address address : floating.addresses()) {
            InetAddress hop = standby.presence().nextHops().get(address.address());
            if (hop != null) {
                hops.put(address.address(), hop);
            }
        }
    }

    private Fitness fitness(FloatingSettings floating) {
        // A host that hangs could not act on a won election. An owner keeps its bid, and its addresses expire.
        if (isHostStalled && !assignment.owned().contains(floating.name())) {
            return new Fitness(0, floating.size(), false);
        }
        return ability.fitness().getOrDefault(floating.name(), new Fitness(0, floating.size(), true));
    }

    /** Returns how many addresses of a set this node offers to serve. */
    private int usable(FloatingSettings floating) {
        return Math.max(0, fitness(floating).usable() - reachability.countYielded(floating));
    }

    private int priority(FloatingSettings floating) {
        return floating.effectivePriority(nodeId, fitness(floating).priorityChange());
    }

    private boolean mayPreempt(FloatingSettings floating, int usable, long now) {
        String name = floating.name();
        // With weights, the delay begins when this node's priority exceeds the owner's, as in keepalived.
        boolean isOutranked = floating.checks().stream().anyMatch(check -> !check.isRequired())
                && election.ownerPriority(name) >= priority(floating);
        if (usable == 0 || isOutranked) {
            eligibleSinceNanos.remove(name);
            return false;
        }
        long eligibleNanos = now - eligibleSinceNanos.computeIfAbsent(name, key -> now);
        return floating.preemption().appliesTo(nodeId)
                && !election.isExchanging()
                && reachability.mayPreempt(floating, election.owner(name), ability.links(), now)
                && eligibleNanos
                        >= TimeUnit.MILLISECONDS.toNanos(floating.preemption().delayMillis());
    }

    private Bid bid(FloatingSettings floating, boolean mayOwn) {
        String name = floating.name();
        long now = loop.nanoTime();
        Fitness fitness = fitness(floating);
        int usable = mayOwn ? usable(floating) : 0;
        // A node that is about to yield must neither win the first election nor preempt.
        boolean mayYield = usable > 0 && reachability.mayYieldSoon(floating, ability.links());
        boolean mayPreempt = mayPreempt(floating, usable, now) && !mayYield;
        int priority = priority(floating);
        boolean isPending =
                priority > 0 && (fitness.isPending() || !mayOwn || mayYield) && now - changedNanos < MAX_PENDING_NANOS;
        Tenure elsewhere = election.owner(name).isPresent() ? Tenure.OTHER_NODE : Tenure.VACANT;
        Tenure tenure = assignment.owned().contains(name) && !fitness.isIdle() ? Tenure.THIS_NODE : elsewhere;
        return new Bid(priority, usable, fitness.total(), isPending, mayPreempt, tenure);
    }

    private OptionalInt owner(FloatingSettings floating, boolean mayOwn) {
        return election.owner(floating.name()).filter(member -> mayOwn).stream()
                .mapToInt(GroupMember::nodeId)
                .findAny();
    }

    private void logOwner(FloatingSettings floating, boolean mayOwn) {
        boolean isProbing = assignment.owned().contains(floating.name())
                && fitness(floating).isIdle();
        if (isProbing || (election.isExchanging() && mayOwn)) {
            return;
        }
        OptionalInt owner = owner(floating, mayOwn);
        OptionalInt before = loggedOwners.put(floating.name(), owner);
        if (owner.isPresent() && !owner.equals(before)) {
            LOG.info(
                    "{}{} owns the floating address {}.",
                    host.nodeNames().describe(owner.getAsInt()),
                    owner.getAsInt() == nodeId ? " (this node)" : "",
                    floating.name());
        } else if (owner.isEmpty() && before != null && before.isPresent()) {
            if (mayOwn && isSpare(floating)) {
                LOG.info("The floating address {} has no owner until its application runs.", floating.name());
                return;
            }
            LOG.warn(
                    "The floating address {} has no owner {}.",
                    floating.name(),
                    mayOwn
                            ? "in this ring, because no member can take it"
                            : "in this partition, because it has no quorum");
        }
    }

    public List<FloatingStatus> statuses() {
        boolean hasQuorum = isQuorate.getAsBoolean();
        return settings.stream()
                .map(floating -> status(floating, mayOwn(floating, hasQuorum)))
                .toList();
    }

    private FloatingStatus status(FloatingSettings floating, boolean mayOwn) {
        Map<InetAddress, String> obstacles = obstacles(floating, mayOwn);
        OptionalInt owner = owner(floating, mayOwn);
        Role role = role(floating, mayOwn);
        return new FloatingStatus(
                floating.name(),
                floating.ipAddresses(),
                owner,
                owner.isPresent() ? host.nodeNames().name(owner.getAsInt()) : "",
                priority(floating),
                role,
                obstacles,
                floating.application(),
                role == Role.EXCLUDED ? Optional.empty() : Optional.of(offer(floating, mayOwn, role)));
    }

    private Map<InetAddress, String> obstacles(FloatingSettings floating, boolean mayOwn) {
        Map<InetAddress, String> obstacles = new LinkedHashMap<>();
        for (FloatingSettings.Address address : floating.addresses()) {
            String reason =
                    mayOwn || isSpare(floating) ? ability.obstacles().get(address.id()) : "This node has no quorum.";
            if (reason != null) {
                obstacles.put(address.address(), reason);
            }
        }
        return obstacles;
    }

    /**
     * Returns this node's offer. A usable offer implies a bid for every address, which wins against any smaller bid. A
     * node with an unusable offer may still bid, because a doubtful owner is better than none.
     */
    private ServiceOffer offer(FloatingSettings floating, boolean mayOwn, Role role) {
        ServiceId service = new ServiceId(ServiceId.Kind.FLOATING_ADDRESS, floating.name());
        int ownerId = owner(floating, mayOwn).orElse(0);
        Map<InetAddress, String> obstacles = obstacles(floating, mayOwn);
        String reason;
        if (role == Role.MAINTENANCE) {
            reason = "It is in standby.";
        } else if (!mayOwn) {
            reason = "It has no quorum.";
        } else if (!obstacles.isEmpty()) {
            reason = "It cannot serve "
                    + obstacles.keySet().stream().map(AddressText::of).collect(Collectors.joining(", ")) + ".";
        } else if (usable(floating) < floating.size()) {
            reason = role == Role.PENDING
                    ? "Its first checks are running."
                    : "It cannot serve " + (usable(floating) == 0 ? "the" : "every")
                            + " address. \"carousel maglev\" there shows why.";
        } else if (memberIds.isEmpty()) {
            reason = "It does not take part in the election yet.";
        } else if (isSeparatedFromOwner(floating)) {
            reason = "It does not reach the owner on the network of the address.";
        } else {
            return ServiceOffer.usable(service, ownerId, floating.needsQuorum());
        }
        return ServiceOffer.unusable(service, ownerId, floating.needsQuorum(), reason);
    }

    private boolean isSeparatedFromOwner(FloatingSettings floating) {
        return election.owner(floating.name())
                .filter(owner -> reachability.isSeparatedFrom(owner, floating, ability.links()))
                .isPresent();
    }

    private Role role(FloatingSettings floating, boolean mayOwn) {
        Fitness fitness = fitness(floating);
        if (floating.priority(nodeId) == 0) {
            return Role.EXCLUDED;
        }
        if (isSpare(floating)) {
            return roleOfSpare(floating);
        }
        if (!mayOwn) {
            return Role.NO_QUORUM;
        }
        if (fitness.abstention() == Abstention.MAINTENANCE) {
            return Role.MAINTENANCE;
        }
        if (usable(floating) == 0) {
            return fitness.isPending() ? Role.PENDING : Role.BLOCKED;
        }
        if (!assignment.owned().contains(floating.name())) {
            return Role.STANDBY;
        }
        return fitness.isIdle() ? Role.PENDING : Role.OWNER;
    }

    /** Returns whether the addresses follow a singleton that does not run on this node. */
    private boolean isSpare(FloatingSettings floating) {
        return fitness(floating).abstention() == Abstention.SINGLETON;
    }

    /**
     * Returns whether this node could serve every address if the singleton ran here. The supervisor picks a successor by
     * this role. Quorum does not count, because a singleton starts only with it, and a failover can interrupt it.
     */
    private Role roleOfSpare(FloatingSettings floating) {
        Level outlook = fitness(floating).outlook();
        if (outlook == Level.BLOCKED
                || floating.ids().stream().anyMatch(ability.obstacles()::containsKey)
                || isSeparatedFromOwner(floating)
                || reachability.ranksLower(floating, ability.links())) {
            return Role.BLOCKED;
        }
        return outlook == Level.PENDING || memberIds.isEmpty() ? Role.PENDING : Role.STANDBY;
    }

    /** Releases all addresses. Returns a last candidacy without bids, after which the others need no probes. */
    public Optional<ElectionMessage> stop() {
        isStopped = true;
        refreshTimer.cancel();
        repeatTimer.cancel();
        exchangeTimeout.cancel();
        host.assign(Assignment.NONE);
        return Optional.ofNullable(sent)
                .map(last -> new OwnerCandidacy(election.view(), false, new TreeMap<>(), last.presence()));
    }
}
