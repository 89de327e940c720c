package carousel.service.maglev.internal.floating;

import carousel.api.cpg.GroupMember;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.agreement.BalancerMessages.ElectionMessage;
import carousel.service.maglev.internal.agreement.LinkReport;
import carousel.service.maglev.internal.agreement.OwnerCandidacy;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Bid;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Tenure;
import carousel.service.maglev.internal.config.FloatingSettings;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import carousel.service.maglev.internal.floating.FloatingStatus.Role;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
 * FloatingHost}. It sends nothing while no floating address is configured. Use only on the event loop.
 */
public final class Elector {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long this node's first checks may delay the first election of an address. */
    private static final long MAX_PENDING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long an exchange waits for a member that does not understand the configuration. */
    private static final long EXCHANGE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The same if a member runs release 0.2.0, which never sends a candidacy. */
    private static final long MIXED_EXCHANGE_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final int nodeId;
    private final EventLoop loop;
    private final BooleanSupplier isQuorate;
    private final Consumer<ElectionMessage> group;
    private final FloatingHost host;
    private final OwnerElection election = new OwnerElection();
    private final Reachability reachability;
    private final LoopTimer refreshTimer;
    private final LoopTimer exchangeTimeout;

    /** By name, since when this node has been able to serve without interruption. */
    private final Map<String, Long> eligibleSinceNanos = new HashMap<>();

    /** By name and node id, the MAC addresses of the present and former owners. */
    private final Map<String, Map<Integer, Set<Long>>> ownerMacs = new HashMap<>();

    /** By node id, the MAC addresses of the present and former members. */
    private final Map<Integer, Set<Long>> memberMacs = new HashMap<>();

    private final Map<String, OptionalInt> loggedOwners = new HashMap<>();
    private List<FloatingSettings> settings = List.of();
    private Ability ability = Ability.NONE;
    private Assignment assignment = Assignment.NONE;
    private boolean isMember;
    private boolean isStopped;
    private long exchanges;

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
        exchangeTimeout = loop.newTimer(this::endExchange);
    }

    public void configure(List<FloatingSettings> now) {
        if (!now.equals(settings)) {
            settings = now;
            changedNanos = loop.nanoTime();
            Set<String> names = now.stream().map(FloatingSettings::name).collect(Collectors.toSet());
            eligibleSinceNanos.keySet().retainAll(names);
            ownerMacs.keySet().retainAll(names);
            loggedOwners.keySet().retainAll(names);
            refresh();
        }
    }

    public void abilityChanged(Ability now) {
        ability = now;
        refresh();
    }

    /** Starts an exchange. {@code members} is empty if this node has left the group. */
    public void membershipChanged(List<GroupMember> members, boolean hasOldNodes) {
        election.membershipChanged(members);
        isMember = !members.isEmpty();
        reachability.membershipChanged(members);
        sent = null;
        sentReport = null;
        changedNanos = loop.nanoTime();
        exchangeTimeout.start(hasOldNodes ? MIXED_EXCHANGE_TIMEOUT_NANOS : EXCHANGE_TIMEOUT_NANOS);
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

    /** Returns whether a member runs release 0.3.0. That is known only while floating addresses are configured. */
    public boolean hasRelease030() {
        return reachability.hasRelease030();
    }

    public void delivered(GroupMember sender, ElectionMessage message) {
        if (message instanceof OwnerCandidacy candidacy) {
            apply(sender, candidacy);
        } else if (message instanceof LinkReport report && election.isMember(sender)) {
            reachability.delivered(sender, report);
        }
        refresh();
    }

    private void apply(GroupMember sender, OwnerCandidacy candidacy) {
        boolean wasExchanging = election.isExchanging();
        election.delivered(sender, candidacy);
        if (wasExchanging && !election.isExchanging()) {
            exchanges++;
        }
        candidacy.bids().forEach((name, bid) -> {
            if (bid.tenure() == Tenure.THIS_NODE) {
                rememberOwner(name, sender, candidacy);
            }
        });
        // A candidacy for an earlier membership may have lost the report that preceded it.
        if (election.isMember(sender) && candidacy.view() == election.view()) {
            reachability.delivered(sender, candidacy);
            memberMacs.put(sender.nodeId(), candidacy.presence().macAddresses());
        }
    }

    private void rememberOwner(String name, GroupMember owner, OwnerCandidacy candidacy) {
        ownerMacs
                .computeIfAbsent(name, key -> new HashMap<>())
                .put(owner.nodeId(), candidacy.presence().macAddresses());
    }

    /** Updates the host's assignment and this node's candidacy. Call it when quorum changes. */
    public void refresh() {
        if (isStopped) {
            return;
        }
        boolean hasQuorum = isQuorate.getAsBoolean();
        long now = loop.nanoTime();
        reachability.update(settings, ability.links(), now);
        if (!settings.isEmpty()) {
            refreshTimer.start(reachability.nanosUntilVerdict(now).orElse(REFRESH_NANOS));
        }
        assignment = assign(hasQuorum);
        host.assign(assignment);
        SortedMap<String, Bid> bids = new TreeMap<>();
        for (FloatingSettings floating : settings) {
            bids.put(floating.name(), bid(floating, hasQuorum));
            logOwner(floating, hasQuorum);
        }
        OwnerCandidacy candidacy = new OwnerCandidacy(election.view(), false, bids, ability.presence());
        if (!isMember || (sent == null && bids.isEmpty())) {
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

    private Assignment assign(boolean hasQuorum) {
        Set<String> owned = new HashSet<>();
        Map<InetAddress, InetAddress> hops = new HashMap<>();
        Map<String, Set<Long>> macs = new HashMap<>();
        for (FloatingSettings floating : settings) {
            String name = floating.name();
            Optional<GroupMember> owner = election.owner(name);
            owner.ifPresent(member -> election.candidacy(member).ifPresent(own -> rememberOwner(name, member, own)));
            // While the members are in doubt, a node may keep addresses but must not take any.
            boolean mayServe =
                    hasQuorum && (!election.isExchanging() || assignment.owned().contains(name));
            if (mayServe && owner.filter(member -> member.nodeId() == nodeId).isPresent()) {
                owned.add(name);
                election.standby(name).ifPresent(standby -> addHops(floating, standby, hops));
            }
            macs.put(
                    name,
                    ownerMacs.getOrDefault(name, Map.of()).values().stream()
                            .flatMap(Set::stream)
                            .collect(Collectors.toUnmodifiableSet()));
        }
        Map<Long, Integer> nodeIdsByMac = new HashMap<>();
        memberMacs.forEach((id, ofMember) -> ofMember.forEach(mac -> nodeIdsByMac.put(mac, id)));
        boolean isSettled = isMember && hasQuorum && !election.isExchanging();
        return new Assignment(owned, exchanges, isSettled, hops, macs, nodeIdsByMac, reachability.state(), uncontested(owned));
    }

    /** Returns the sets that no other member could take over. During an exchange, the previous result stays. */
    private Set<String> uncontested(Set<String> owned) {
        return owned.stream()
                .filter(name -> election.isExchanging() ? assignment.uncontested().contains(name) : !election.hasContender(name))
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
        return ability.fitness()
                .getOrDefault(
                        floating.name(), new Fitness(0, floating.addresses().size(), true));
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

    private Bid bid(FloatingSettings floating, boolean hasQuorum) {
        String name = floating.name();
        long now = loop.nanoTime();
        Fitness fitness = fitness(floating);
        int usable = hasQuorum ? usable(floating) : 0;
        boolean mayPreempt = mayPreempt(floating, usable, now);
        int priority = priority(floating);
        boolean isPending =
                priority > 0 && (fitness.isPending() || !hasQuorum) && now - changedNanos < MAX_PENDING_NANOS;
        Tenure elsewhere = election.owner(name).isPresent() ? Tenure.OTHER_NODE : Tenure.VACANT;
        Tenure tenure = assignment.owned().contains(name) ? Tenure.THIS_NODE : elsewhere;
        return new Bid(priority, usable, fitness.total(), isPending, mayPreempt, tenure);
    }

    private OptionalInt owner(FloatingSettings floating, boolean hasQuorum) {
        return election.owner(floating.name()).filter(member -> hasQuorum).stream()
                .mapToInt(GroupMember::nodeId)
                .findAny();
    }

    private void logOwner(FloatingSettings floating, boolean hasQuorum) {
        if (election.isExchanging() && hasQuorum) {
            return;
        }
        OptionalInt owner = owner(floating, hasQuorum);
        OptionalInt before = loggedOwners.put(floating.name(), owner);
        if (owner.isPresent() && !owner.equals(before)) {
            LOG.info(
                    "{}{} owns the floating address {}.",
                    host.nodeNames().describe(owner.getAsInt()),
                    owner.getAsInt() == nodeId ? " (this node)" : "",
                    floating.name());
        } else if (owner.isEmpty() && before != null && before.isPresent()) {
            if (hasQuorum && fitness(floating).abstention() == Abstention.SINGLETON) {
                LOG.info("The floating address {} has no owner until its application runs.", floating.name());
                return;
            }
            LOG.warn(
                    "The floating address {} has no owner {}.",
                    floating.name(),
                    hasQuorum ? "because no node can serve it" : "in this partition, because it has no quorum");
        }
    }

    public List<FloatingStatus> statuses() {
        boolean hasQuorum = isQuorate.getAsBoolean();
        return settings.stream().map(floating -> status(floating, hasQuorum)).toList();
    }

    private FloatingStatus status(FloatingSettings floating, boolean hasQuorum) {
        List<InetAddress> addresses = floating.addresses().stream()
                .map(FloatingSettings.Address::address)
                .toList();
        Map<InetAddress, String> obstacles = new HashMap<>();
        for (InetAddress address : addresses) {
            String reason = hasQuorum ? ability.obstacles().get(address) : "This node has no quorum.";
            if (reason != null) {
                obstacles.put(address, reason);
            }
        }
        OptionalInt owner = owner(floating, hasQuorum);
        return new FloatingStatus(
                floating.name(),
                addresses,
                owner,
                owner.isPresent() ? host.nodeNames().name(owner.getAsInt()) : "",
                priority(floating),
                role(floating, hasQuorum),
                obstacles);
    }

    private Role role(FloatingSettings floating, boolean hasQuorum) {
        Fitness fitness = fitness(floating);
        if (floating.priority(nodeId) == 0) {
            return Role.EXCLUDED;
        }
        if (!hasQuorum) {
            return Role.NO_QUORUM;
        }
        if (fitness.abstention() != Abstention.NONE) {
            return fitness.abstention() == Abstention.SINGLETON ? Role.STANDBY : Role.MAINTENANCE;
        }
        if (usable(floating) == 0) {
            return fitness.isPending() ? Role.PENDING : Role.BLOCKED;
        }
        return assignment.owned().contains(floating.name()) ? Role.OWNER : Role.STANDBY;
    }

    /** Releases all addresses. The other members elect new owners when this node leaves the group. */
    public void stop() {
        isStopped = true;
        refreshTimer.cancel();
        exchangeTimeout.cancel();
        host.assign(Assignment.NONE);
    }
}
