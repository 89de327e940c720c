package carousel.service.maglev.internal.floating;

import carousel.api.cpg.GroupMember;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.agreement.OwnerCandidacy;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Bid;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Tenure;
import carousel.service.maglev.internal.config.FloatingSettings;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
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
    private final Consumer<OwnerCandidacy> group;
    private final FloatingHost host;
    private final OwnerElection election = new OwnerElection();
    private final LoopTimer refreshTimer;
    private final LoopTimer exchangeTimeout;

    /** By name, since when this node has been able to serve without interruption. */
    private final Map<String, Long> eligibleSinceNanos = new HashMap<>();

    /** By name and node id, the MAC addresses of the present and former owners. */
    private final Map<String, Map<Integer, Set<Long>>> ownerMacs = new HashMap<>();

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

    /** {@code group} multicasts to all members, including this one. */
    public Elector(
            int nodeId, EventLoop loop, BooleanSupplier isQuorate, Consumer<OwnerCandidacy> group, FloatingHost host) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.isQuorate = isQuorate;
        this.group = group;
        this.host = host;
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
        sent = null;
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

    public void delivered(GroupMember sender, OwnerCandidacy candidacy) {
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
        refresh();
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
        if (!settings.isEmpty()) {
            refreshTimer.start(REFRESH_NANOS);
        }
        assignment = assign(hasQuorum);
        host.assign(assignment);
        SortedMap<String, Bid> bids = new TreeMap<>();
        for (FloatingSettings floating : settings) {
            bids.put(floating.name(), bid(floating, hasQuorum));
            logOwner(floating, hasQuorum);
        }
        OwnerCandidacy candidacy = new OwnerCandidacy(election.view(), false, bids, ability.presence());
        if (isMember && !candidacy.equals(sent) && (sent != null || !bids.isEmpty())) {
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
        return new Assignment(owned, exchanges, hops, macs);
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

    private Bid bid(FloatingSettings floating, boolean hasQuorum) {
        String name = floating.name();
        long now = loop.nanoTime();
        Fitness fitness = fitness(floating);
        int usable = hasQuorum ? fitness.usable() : 0;
        boolean mayPreempt = false;
        if (usable == 0) {
            eligibleSinceNanos.remove(name);
        } else {
            long eligibleNanos = now - eligibleSinceNanos.computeIfAbsent(name, key -> now);
            mayPreempt =
                    floating.preempt() && eligibleNanos >= TimeUnit.MILLISECONDS.toNanos(floating.preemptDelayMillis());
        }
        int priority = floating.priority(nodeId);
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
                    "Node {}{} owns the floating address {}.",
                    Integer.toUnsignedString(owner.getAsInt()),
                    owner.getAsInt() == nodeId ? " (this node)" : "",
                    floating.name());
        } else if (owner.isEmpty() && before != null && before.isPresent()) {
            LOG.warn(
                    "The floating address {} has no owner {}.",
                    floating.name(),
                    hasQuorum ? "because no node can serve it" : "in this partition, because it has no quorum");
        }
    }

    public List<FloatingStatus> statuses() {
        boolean hasQuorum = isQuorate.getAsBoolean();
        return settings.stream()
                .map(floating -> new FloatingStatus(
                        floating.name(),
                        floating.addresses().stream()
                                .map(FloatingSettings.Address::address)
                                .toList(),
                        owner(floating, hasQuorum),
                        floating.priority(nodeId),
                        role(floating, hasQuorum)))
                .toList();
    }

    private Role role(FloatingSettings floating, boolean hasQuorum) {
        Fitness fitness = fitness(floating);
        if (floating.priority(nodeId) == 0) {
            return Role.EXCLUDED;
        }
        if (!hasQuorum) {
            return Role.NO_QUORUM;
        }
        if (fitness.awaitsSingleton()) {
            return Role.STANDBY;
        }
        if (fitness.usable() == 0) {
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
