package carousel.service.maglev.internal.floating;

import carousel.api.cpg.GroupMember;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Bid;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Tenure;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Elects one owner for each set of floating addresses. The result depends only on the membership changes and
 * candidacies, which all members receive in the same order, so they all compute the same owners.
 *
 * <p>After each membership change, the members exchange their candidacies, and the previous owners stay until that is
 * complete. A node can send only when the ring is synchronised, so it knows by then whether it still has quorum.
 */
final class OwnerElection {
    private record Entry(GroupMember member, Bid bid) {}

    private List<GroupMember> members = List.of();
    private final Map<GroupMember, OwnerCandidacy> candidacies = new TreeMap<>();
    private final SortedMap<String, GroupMember> owners = new TreeMap<>();

    /** How often each member occurs in {@link #owners}. */
    private final Map<GroupMember, Integer> loads = new HashMap<>();

    private boolean isExchanging;

    /** Starts an exchange. {@code now} is empty if this node has left the group. */
    void membershipChanged(List<GroupMember> now) {
        members = List.copyOf(now);
        candidacies.clear();
        isExchanging = !now.isEmpty();
        if (now.isEmpty()) {
            owners.clear();
            loads.clear();
        }
    }

    /** Returns a hash of the members that is the same on every JVM. */
    int view() {
        return members.hashCode();
    }

    boolean isMember(GroupMember member) {
        return members.contains(member);
    }

    boolean isExchanging() {
        return isExchanging;
    }

    /** Applies a candidacy. Ignores one that was sent to an earlier membership. */
    void delivered(GroupMember sender, OwnerCandidacy candidacy) {
        if (candidacy.view() != view() || !members.contains(sender)) {
            return;
        }
        candidacies.put(sender, candidacy);
        if (isExchanging && !candidacy.endsExchange() && candidacies.size() < members.size()) {
            return;
        }
        SortedSet<String> names = new TreeSet<>();
        candidacies.values().forEach(each -> names.addAll(each.bids().keySet()));
        if (isExchanging) {
            isExchanging = false;
            owners.clear();
            loads.clear();
            // When partitions merge, several nodes may own the same addresses.
            for (String name : names) {
                best(name, entry -> entry.bid().tenure() == Tenure.THIS_NODE).ifPresent(won -> assign(name, won));
            }
        }
        owners.entrySet().removeIf(owner -> bid(owner.getKey(), owner.getValue()) == null);
        loads.clear();
        owners.values().forEach(owner -> loads.merge(owner, 1, Integer::sum));
        Map<String, Long> favourites = names.stream().collect(Collectors.toMap(name -> name, this::countFavourites));
        // Sets with a clear favourite go first, so that the others can even out the load.
        names.stream()
                .sorted(Comparator.comparing(name -> favourites.getOrDefault(name, 0L)))
                .forEach(this::fillVacancy);
        names.forEach(this::preempt);
    }

    private void fillVacancy(String name) {
        if (owners.containsKey(name)) {
            return;
        }
        // Without this wait, the node that finishes its first checks first would get all addresses.
        List<Entry> entries = entries(name);
        boolean isNew = entries.stream().allMatch(entry -> entry.bid().tenure() == Tenure.VACANT);
        boolean isEarly = entries.size() < candidacies.size()
                || entries.stream().anyMatch(entry -> entry.bid().isPending());
        if (!isNew || !isEarly) {
            best(name, entry -> true).ifPresent(won -> assign(name, won));
        }
    }

    private void preempt(String name) {
        GroupMember owner = owners.get(name);
        Bid own = owner == null ? null : bid(name, owner);
        if (owner != null && own != null) {
            best(name, entry -> displaces(entry, new Entry(owner, own))).ifPresent(won -> assign(name, won));
        }
    }

    private boolean displaces(Entry challenger, Entry owner) {
        Bid bid = challenger.bid();
        Bid own = owner.bid();
        if (bid.total() != own.total() || bid.isPending() || own.isPending()) {
            return false; // one of them is still applying a change of the configuration
        }
        if (bid.usable() != own.usable()) {
            return bid.usable() > own.usable();
        }
        boolean evensLoad = bid.priority() == own.priority() && load(challenger.member()) + 1 < load(owner.member());
        return bid.mayPreempt() && (bid.priority() > own.priority() || evensLoad);
    }

    private void assign(String name, Entry winner) {
        GroupMember previous = owners.put(name, winner.member());
        if (previous != null) {
            loads.merge(previous, -1, Integer::sum);
        }
        loads.merge(winner.member(), 1, Integer::sum);
    }

    private Optional<Entry> best(String name, Predicate<Entry> filter) {
        return entries(name).stream()
                .filter(entry -> entry.bid().isEligible() && filter.test(entry))
                .max(Comparator.comparingInt((Entry entry) -> entry.bid().usable())
                        .thenComparingInt(entry -> entry.bid().priority())
                        .thenComparingInt(entry -> -load(entry.member()))
                        .thenComparing(Entry::member, Comparator.reverseOrder()));
    }

    /** Returns how many eligible members share the highest priority. */
    private long countFavourites(String name) {
        int highest = best(name, entry -> true).map(won -> won.bid().priority()).orElse(0);
        return entries(name).stream()
                .filter(entry -> entry.bid().isEligible() && entry.bid().priority() == highest)
                .count();
    }

    private int load(GroupMember member) {
        return loads.getOrDefault(member, 0);
    }

    private List<Entry> entries(String name) {
        return candidacies.entrySet().stream()
                .flatMap(each -> Optional.ofNullable(each.getValue().bids().get(name)).stream()
                        .map(bid -> new Entry(each.getKey(), bid)))
                .toList();
    }

    /** Returns a member's bid if the member is eligible; otherwise null. */
    private @Nullable Bid bid(String name, GroupMember member) {
        OwnerCandidacy candidacy = candidacies.get(member);
        Bid bid = candidacy == null ? null : candidacy.bids().get(name);
        return bid != null && bid.isEligible() ? bid : null;
    }

    /** Returns the owner. During an exchange, it is the previous owner, which may have left. */
    Optional<GroupMember> owner(String name) {
        return Optional.ofNullable(owners.get(name));
    }

    /** Returns the priority in the owner's bid, or 0 if there is none. */
    int ownerPriority(String name) {
        return owner(name).map(member -> bid(name, member)).map(Bid::priority).orElse(0);
    }

    /** Returns the candidacy of the best eligible member other than the owner. */
    Optional<OwnerCandidacy> standby(String name) {
        return best(name, entry -> !entry.member().equals(owners.get(name))).map(won -> candidacies.get(won.member()));
    }

    /** Returns whether a member other than the owner is eligible, or may soon be. */
    boolean hasContender(String name) {
        return entries(name).stream()
                .filter(entry -> !entry.member().equals(owners.get(name)))
                .anyMatch(entry -> entry.bid().isEligible() || entry.bid().isPending());
    }

    /** Returns a member's latest candidacy for the current membership. */
    Optional<OwnerCandidacy> candidacy(GroupMember member) {
        return Optional.ofNullable(candidacies.get(member));
    }
}
