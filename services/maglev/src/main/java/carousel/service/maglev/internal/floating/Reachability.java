package carousel.service.maglev.internal.floating;

import carousel.api.cpg.GroupMember;
import carousel.service.maglev.internal.common.agreement.LinkReport;
import carousel.service.maglev.internal.common.agreement.LinkReport.Link;
import carousel.service.maglev.internal.common.agreement.LinkReport.Reach;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Bid;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.floating.FloatingHost.LinkState;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Decides for which addresses this node yields, because clients are more likely to reach another node.
 *
 * <p>Invariant: a node yields only to an eligible member that ranks strictly higher, first by {@link Reach} and then by
 * {@link LinkReport#lastResort}. The best eligible member therefore never yields, and this evidence cannot leave an
 * address without an owner. Use only on the event loop.
 */
final class Reachability {
    /** How long another node must rank higher. The nodes notice a fault of the whole network at different times. */
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The time in which a node finds out whether it is cut off. */
    private static final long VERDICT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final int nodeId;

    // The other members' latest messages. They outlast a membership change, which says nothing about the links.
    private final Map<GroupMember, LinkReport> reports = new TreeMap<>();
    private final Map<GroupMember, OwnerCandidacy> candidacies = new TreeMap<>();

    private Map<InetAddress, Long> outrankedSinceNanos = Map.of();
    private Map<InetAddress, Integer> cutOff = Map.of();
    private Map<InetAddress, Integer> yielded = Map.of();

    /** By name, since when the owner has not responded to this node. */
    private final Map<String, Long> unprovenSinceNanos = new HashMap<>();

    Reachability(int nodeId) {
        this.nodeId = nodeId;
    }

    void membershipChanged(List<GroupMember> members) {
        reports.keySet().retainAll(members);
        candidacies.keySet().retainAll(members);
    }

    void delivered(GroupMember sender, LinkReport report) {
        if (sender.nodeId() != nodeId) {
            reports.put(sender, report);
        }
    }

    void delivered(GroupMember sender, OwnerCandidacy candidacy) {
        if (sender.nodeId() != nodeId) {
            candidacies.put(sender, candidacy);
        }
    }

    /** Compares this node's report with the others. */
    void update(List<FloatingSettings> settings, LinkReport own, long nowNanos) {
        Map<InetAddress, Long> since = new HashMap<>();
        Map<InetAddress, Integer> newCutOff = new HashMap<>();
        Map<InetAddress, Integer> newYielded = new HashMap<>();
        for (FloatingSettings floating : settings) {
            for (InetAddress address : floating.rankedIds()) {
                candidacies.forEach((member, candidacy) -> {
                    Bid bid = candidacy.bids().get(floating.name());
                    // A node that waits for a singleton is not eligible. It can show that this node is cut off, and the
                    // supervisor then moves the singleton.
                    if (bid == null
                            || !(bid.isEligible()
                                    || (bid.priority() > 0
                                            && !floating.application().isEmpty()))) {
                        return;
                    }
                    LinkReport other = reports.getOrDefault(member, LinkReport.NONE);
                    boolean isCutOff = isCutOff(address, own, member.nodeId(), other);
                    if (isCutOff || (bid.isEligible() && ranksLower(address, own, other))) {
                        long sinceNanos = outrankedSinceNanos.getOrDefault(address, nowNanos);
                        since.put(address, sinceNanos);
                        if (nowNanos - sinceNanos >= HOLD_NANOS) {
                            if (bid.isEligible()) {
                                newYielded.putIfAbsent(address, member.nodeId());
                            }
                            if (isCutOff) {
                                newCutOff.putIfAbsent(address, member.nodeId());
                            }
                        }
                    }
                });
            }
        }
        outrankedSinceNanos = since;
        cutOff = newCutOff;
        yielded = newYielded;
        unprovenSinceNanos
                .keySet()
                .retainAll(settings.stream().map(FloatingSettings::name).collect(Collectors.toSet()));
    }

    private boolean isCutOff(InetAddress address, LinkReport own, int otherNodeId, LinkReport other) {
        Link here = own.linkOf(address).orElse(null);
        Link there = other.linkOf(address).orElse(null);
        return here != null
                && there != null
                && (here.silentNodeIds().contains(otherNodeId)
                        || there.silentNodeIds().contains(nodeId))
                && there.reach().compareTo(here.reach()) > 0;
    }

    private static boolean ranksLower(InetAddress address, LinkReport own, LinkReport other) {
        return own.lastResort().contains(address)
                && !other.lastResort().contains(address)
                && reach(other, address).compareTo(reach(own, address)) >= 0;
    }

    /** Returns whether this node would yield an address as its last resort if all members that may own it were eligible. */
    boolean ranksLower(FloatingSettings floating, LinkReport own) {
        for (Map.Entry<GroupMember, OwnerCandidacy> member : candidacies.entrySet()) {
            Bid bid = member.getValue().bids().get(floating.name());
            LinkReport other = reports.getOrDefault(member.getKey(), LinkReport.NONE);
            if (bid != null
                    && bid.priority() > 0
                    && floating.ids().stream().anyMatch(address -> ranksLower(address, own, other))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether this node is the last resort for an address that it has not yielded yet, and another member can
     * take that address or is still running its first checks.
     */
    boolean mayYieldSoon(FloatingSettings floating, LinkReport own) {
        for (Map.Entry<GroupMember, OwnerCandidacy> member : candidacies.entrySet()) {
            Bid bid = member.getValue().bids().get(floating.name());
            LinkReport other = reports.getOrDefault(member.getKey(), LinkReport.NONE);
            if (bid != null
                    && (bid.isEligible() || bid.isPending())
                    && floating.rankedIds().stream()
                            .anyMatch(address -> !yielded.containsKey(address) && ranksLower(address, own, other))) {
                return true;
            }
        }
        return false;
    }

    private static Reach reach(LinkReport report, InetAddress address) {
        return report.linkOf(address).map(Link::reach).orElse(Reach.NO_HOST);
    }

    /** Returns the time until {@link #update} may decide differently without a new message, if it may. */
    Optional<Long> nanosUntilVerdict(long nowNanos) {
        return outrankedSinceNanos.values().stream()
                .map(sinceNanos -> sinceNanos + HOLD_NANOS - nowNanos)
                .filter(nanos -> nanos > 0)
                .min(Long::compare);
    }

    /** Returns for how many addresses of a set this node yields. */
    int countYielded(FloatingSettings floating) {
        return (int) floating.rankedIds().stream().filter(yielded::containsKey).count();
    }

    /**
     * Returns whether this node may take addresses from a working owner. It may if it reaches the owner, or has had the
     * time to find out that it is not cut off. Otherwise a node that restarts while cut off would interrupt the service.
     */
    boolean mayPreempt(FloatingSettings floating, Optional<GroupMember> owner, LinkReport own, long nowNanos) {
        LinkReport ofOwner = owner.map(reports::get).orElse(LinkReport.NONE);
        boolean isUnproven = floating.addresses().stream()
                .map(FloatingSettings.Address::id)
                .filter(address -> ofOwner.linkOf(address).isPresent())
                .flatMap(address -> own.linkOf(address).stream())
                .anyMatch(link ->
                        !link.respondingNodeIds().contains(owner.orElseThrow().nodeId()));
        if (!isUnproven) {
            unprovenSinceNanos.remove(floating.name());
            return true;
        }
        return nowNanos - unprovenSinceNanos.computeIfAbsent(floating.name(), name -> nowNanos) >= VERDICT_NANOS;
    }

    /**
     * Returns whether a working member and this node do not reach each other, and nothing shows that the clients are on
     * this node's side. Both must report the silence, so a member that has crashed does not count.
     */
    boolean isSeparatedFrom(GroupMember member, FloatingSettings floating, LinkReport own) {
        LinkReport other = reports.getOrDefault(member, LinkReport.NONE);
        for (InetAddress address : floating.ids()) {
            Link here = own.linkOf(address).orElse(null);
            Link there = other.linkOf(address).orElse(null);
            if (here != null
                    && there != null
                    && here.silentNodeIds().contains(member.nodeId())
                    && there.silentNodeIds().contains(nodeId)
                    && here.reach() != Reach.GATEWAY
                    && here.reach().compareTo(there.reach()) <= 0) {
                return true;
            }
        }
        return false;
    }

    LinkState state() {
        Map<Integer, LinkReport> byNodeId = new HashMap<>();
        reports.forEach((member, report) -> byNodeId.put(member.nodeId(), report));
        return new LinkState(byNodeId, cutOff);
    }
}
