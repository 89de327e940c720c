package carousel.embedded.internal.members;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Restriction;
import carousel.embedded.internal.members.Announcement.Contact;
import carousel.embedded.internal.members.Announcement.Flag;
import carousel.embedded.internal.members.NodeIds.Assignment;
import carousel.framework.ConfigurationText.Member;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which member list a node uses, whom it calls, and whether it may bootstrap or serve a state. It does no I/O
 * and owns no thread, so a simulation can run it. Thread-safe.
 *
 * <p>A list belongs to the cluster id that has decided it. A node with a state uses only the lists of that cluster id.
 * A node without one has to trust a list to reach the others, but neither stores nor proposes it until its state
 * confirms it.
 */
public final class ClusterView {
    /** How long an announcement counts. Nodes that need each other call several times within this period. */
    static final long CONTACT_MILLIS = 10_000;

    /** A pod that loses its vote and its address within this time has been removed by an operator. */
    private static final long DISMISSAL_MILLIS = 60_000;

    /**
     * What the node knows about its cluster when it starts.
     *
     * @param domain see {@link Discovery#domain}
     * @param voters see {@link carousel.embedded.NodeBuilder#voters}
     */
    public record Settings(
            boolean hasKey, @Nullable Discovery discovery, String domain, Optional<SortedSet<Integer>> voters) {}

    /**
     * The status of the node's replica.
     *
     * @param present the nodes of the reachable members
     */
    record Local(
            ClusterId clusterId,
            State state,
            List<Integer> voters,
            boolean hasMajority,
            NodeAddresses committed,
            List<Integer> present) {}

    private record Heard(Contact contact, long atMillis) {}

    private final Settings settings;
    private final LongSupplier clockMillis;
    private final Rivals rivals = new Rivals();
    private final @Nullable PodScaling scaling;

    /** The latest contact with each node that is no stranger, by name. */
    private final Map<String, Heard> contacts = new TreeMap<>();

    /**
     * Members from lists of an unknown cluster id. They get links, so that this node can reach its group and ask Raft.
     */
    private final Map<Integer, List<String>> hints = new TreeMap<>();

    private final boolean hasStoredList;
    private Assignment own;
    private Local local;
    private MemberList list;
    private long listOrigin;
    private List<Integer> voters = List.of();
    private @Nullable Long lastVoterMillis;
    private boolean isDismissed;
    private boolean isLeaving;

    /** @param clusterId that of the data directory, to which the stored list belongs */
    ClusterView(
            Settings settings,
            Assignment own,
            Optional<MemberList> stored,
            ClusterId clusterId,
            LongSupplier clockMillis) {
        this.settings = settings;
        this.own = own;
        this.clockMillis = clockMillis;
        Discovery discovery = settings.discovery();
        scaling =
                discovery == null ? null : new PodScaling(discovery, own.self().name());
        hasStoredList = stored.isPresent();
        list = stored.orElse(own.members());
        listOrigin = clusterId.origin();
        local = new Local(clusterId, State.JOINING, List.of(), false, NodeAddresses.NONE, List.of());
    }

    /** Replaces the preliminary node ids. */
    synchronized void assign(Assignment decided) {
        own = decided;
        if (!list.isChanged()) {
            list = decided.members();
        }
    }

    synchronized Assignment own() {
        return own;
    }

    /** Returns the newest list that this node trusts. */
    synchronized MemberList list() {
        return list;
    }

    /** Returns the list that the links follow. */
    synchronized MemberList nodelist() {
        MemberList all = list;
        for (Map.Entry<Integer, List<String>> hint : hints.entrySet()) {
            if (all.hasPlaceFor(hint.getKey(), hint.getValue())) {
                all = all.with(hint.getKey(), hint.getValue());
            }
        }
        return all;
    }

    /** Returns the list if it belongs to this node's state, and may therefore be stored. */
    synchronized Optional<MemberList> confirmedList() {
        return hasState() && listOrigin == local.clusterId().origin() ? Optional.of(list) : Optional.empty();
    }

    private boolean hasState() {
        return !local.clusterId().isNone();
    }

    private boolean isAvailable() {
        return local.state() == State.AVAILABLE;
    }

    synchronized Announcement announcement() {
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        if (hasState() && local.hasMajority()) {
            flags.add(Flag.MAJORITY);
        }
        if (isAvailable()) {
            flags.add(Flag.SERVING);
        }
        if (isLeaving) {
            flags.add(Flag.LEAVING);
        } else if (awaitsAdmission() && hearsServingNode() && unresolved().isEmpty()) {
            // A pod that some members cannot resolve yet would disturb the ring.
            flags.add(Flag.JOINING);
        }
        Member self = own.self();
        return new Announcement(
                self.id(),
                self.name(),
                list,
                listOrigin,
                voters,
                own.members().names(),
                local.clusterId(),
                flags,
                settings.domain());
    }

    /** Returns whether a node has another state, or has no member in common with this one. */
    synchronized boolean isStranger(Announcement theirs) {
        Set<String> names = new TreeSet<>(list.names());
        names.addAll(own.members().names());
        names.add(own.self().name());
        return isInAnotherDomain(theirs)
                || theirs.clusterId().isUnrelatedTo(local.clusterId())
                || (Announcement.countCommon(names, theirs.list().names()) == 0
                        && Announcement.countCommon(names, theirs.configured()) == 0);
    }

    /** Two pods with outdated DNS records can both verify each other's short name, although it means another pod. */
    private boolean isInAnotherDomain(Announcement theirs) {
        return !settings.domain().isEmpty()
                && !theirs.domain().isEmpty()
                && !settings.domain().equals(theirs.domain());
    }

    /** Returns whether a node without state may take its members from this announcement. */
    synchronized boolean concernsThisNode(Announcement theirs) {
        return theirs.isSameClusterAs(announcement())
                || theirs.list().idOf(own.self().name()) != 0;
    }

    synchronized void learn(Contact contact) {
        Announcement theirs = contact.theirs();
        if (isInAnotherDomain(theirs)) {
            return;
        }
        rivals.heard(contact, announcement(), clockMillis.getAsLong());
        if (isStranger(theirs)) {
            contacts.remove(theirs.name());
            return;
        }
        contacts.put(theirs.name(), new Heard(contact, clockMillis.getAsLong()));
        if (hasState()) {
            learnWithState(theirs);
        } else if ((hasStoredList && !settings.hasKey()) || isDoubtful(contact)) {
            takeHints(theirs.list());
        } else if (concernsThisNode(theirs)) {
            learnWithoutState(contact);
        }
    }

    /** The pods of another namespace can have the same names. Their list would spread among pods without state. */
    private boolean isDoubtful(Contact contact) {
        return scaling != null && !contact.isMutual();
    }

    private void learnWithState(Announcement theirs) {
        long origin = local.clusterId().origin();
        if (theirs.listOrigin() == 0) {
            takeHints(theirs.list());
        } else if (theirs.listOrigin() == origin
                && ((listOrigin != origin && listOrigin != 0)
                        || (theirs.list().supersedes(list)
                                && theirs.list().version() > local.committed().version()))) {
            adopt(theirs.list(), origin);
        }
    }

    private void learnWithoutState(Contact contact) {
        Announcement theirs = contact.theirs();
        long origin = theirs.listOrigin();
        // Versions mean nothing across cluster ids. The state that serves has the list that leads to it.
        boolean isAuthority = origin != 0 && contact.isMutual() && theirs.has(Flag.SERVING);
        boolean isComparable = origin == listOrigin || origin == 0 || listOrigin == 0;
        if ((isAuthority && origin != listOrigin)
                || (isComparable && theirs.list().supersedes(list))) {
            adopt(theirs.list(), origin);
            voters = theirs.voters();
        } else if (origin == listOrigin && (voters.isEmpty() || theirs.has(Flag.SERVING))) {
            voters = theirs.voters();
        }
    }

    private void takeHints(MemberList theirs) {
        if (!isAvailable() && theirs.version() > list.version() && theirs.contains(own.self())) {
            hints.clear();
            hints.putAll(theirs.addresses());
        }
    }

    private void adopt(MemberList next, long origin) {
        if (list.contains(own.self()) && next.isChanged() && !next.contains(own.self())) {
            isDismissed = lastVoterMillis != null && clockMillis.getAsLong() - lastVoterMillis < DISMISSAL_MILLIS;
        }
        list = next.isChanged() ? next : own.members();
        listOrigin = origin;
    }

    /** Takes the status of a replica that has read its disk. */
    synchronized void update(Local status) {
        local = status;
        if (!hasState()) {
            return;
        }
        long origin = status.clusterId().origin();
        NodeAddresses committed = status.committed();
        // A member that catches up replays earlier lists, which may lack its own node or the leader's.
        if (status.state() != State.JOINING && committed.version() > 0) {
            boolean isForeign = listOrigin != origin && listOrigin != 0;
            // Two lists can have one version if a recovery has undone a change, and then Raft's counts.
            if ((isForeign || committed.version() >= list.version())
                    && (listOrigin != origin || !committed.equals(list.toAddresses()))) {
                adopt(MemberList.of(list.cluster(), committed), origin);
            }
        }
        if (isAvailable() && listOrigin != origin) {
            // A list outlives its state if the new state was bootstrapped with it.
            boolean isKept = listOrigin == 0 || List.copyOf(listedVoters()).equals(status.voters());
            adopt(isKept ? list : own.members(), origin);
        }
        if (listOrigin == origin && status.state() != State.JOINING) {
            voters = status.voters();
            if (voters.contains(own.self().id())) {
                lastVoterMillis = clockMillis.getAsLong();
            }
        }
        if (isAvailable()) {
            hints.keySet().retainAll(status.present());
            hints.keySet().removeAll(list.ids());
        }
    }

    /**
     * Returns the voters with which this node may create a new state (Z-9). After a change at run time, the builder's
     * voters may be gone. All members of the list are then initial voters, except pods that are known to have no vote.
     */
    synchronized SortedSet<Integer> initialVoters() {
        // A doubtful list may yet turn out to be this cluster's, when the DNS caches have expired.
        if (!hasState()
                && recent().stream()
                        .anyMatch(contact ->
                                isDoubtful(contact) && contact.theirs().list().supersedes(list))) {
            return Collections.emptySortedSet();
        }
        if (!list.isChanged()) {
            return settings.voters().orElseGet(list::ids);
        }
        // A pod without a vote is not waited for, so its state must stop a bootstrap before it is in the ring.
        boolean hasPodState = scaling != null
                && !hasState()
                && recent().stream()
                        .map(Contact::theirs)
                        .anyMatch(theirs -> !theirs.clusterId().isNone() && list.idOf(theirs.name()) != 0);
        return list.contains(own.self()) && !hasPodState ? listedVoters() : Collections.emptySortedSet();
    }

    private SortedSet<Integer> listedVoters() {
        return scaling != null && !voters.isEmpty() && list.ids().containsAll(voters)
                ? new TreeSet<>(voters)
                : list.ids();
    }

    synchronized Restriction restriction() {
        return rivals.restriction(announcement(), clockMillis.getAsLong());
    }

    /** Returns the list that this node should propose to Raft, if there is one. */
    synchronized Optional<MemberList> proposal() {
        if (!isAvailable() || confirmedList().isEmpty()) {
            if (scaling != null) {
                scaling.reset();
            }
            return Optional.empty();
        }
        // Raft lacks a stored list that it has never logged, or that was lost together with the state.
        if (list.version() > local.committed().version()) {
            return Optional.of(list);
        }
        if (scaling == null || !isVoter()) {
            return Optional.empty();
        }
        MemberList next = scaling.next(announcement(), local.present(), recent(), clockMillis.getAsLong());
        return next.equals(list) ? Optional.empty() : Optional.of(next);
    }

    synchronized boolean isVoter() {
        return voters.contains(own.self().id());
    }

    private List<Contact> recent() {
        long nowMillis = clockMillis.getAsLong();
        contacts.values().removeIf(heard -> nowMillis - heard.atMillis() > CONTACT_MILLIS);
        return contacts.values().stream().map(Heard::contact).toList();
    }

    private boolean hearsServingNode() {
        return recent().stream()
                .anyMatch(contact -> contact.isMutual()
                        && contact.theirs().has(Flag.SERVING)
                        && contact.theirs().listOrigin() == listOrigin);
    }

    /** Returns the running members that have an outdated address of this node, or of which this node has one. */
    synchronized List<Integer> unresolved() {
        return recent().stream()
                .filter(contact -> !contact.isMutual() && !contact.theirs().has(Flag.LEAVING))
                .map(contact -> list.idOf(contact.theirs().name()))
                .filter(id -> id != 0 && id != own.self().id())
                .toList();
    }

    /** Returns whether this node is a pod that joins and leaves by itself. */
    synchronized boolean isSelfManaged() {
        return isFurtherPod(own.self()) && !isDismissed;
    }

    synchronized boolean awaitsAdmission() {
        return isSelfManaged() && !list.contains(own.self());
    }

    synchronized boolean isFurtherPod(Member member) {
        return scaling != null && scaling.isFurtherPod(member.id(), member.name());
    }

    /** Makes this node announce that it is closing. Returns the nodes to call, which are none if it must stay listed. */
    synchronized Set<String> leave() {
        isLeaving = isSelfManaged() && !isVoter();
        return isLeaving && list.contains(own.self()) ? voterHosts() : Set.of();
    }

    synchronized Set<String> voterHosts() {
        Set<String> hosts = new TreeSet<>();
        list.members().stream()
                .filter(member -> voters.contains(member.id())
                        && member.id() != own.self().id())
                .forEach(member -> hosts.add(member.name()));
        return hosts;
    }

    /** Returns the absent members that could bootstrap a state. A further pod cannot, and it calls by itself. */
    synchronized Set<String> missing(Collection<Integer> present) {
        Set<String> hosts = new TreeSet<>();
        list.members().stream()
                .filter(member -> !present.contains(member.id())
                        && member.id() != own.self().id())
                .filter(member -> !isFurtherPod(member) || voters.contains(member.id()))
                .forEach(member -> hosts.add(member.name()));
        return hosts;
    }

    synchronized Set<String> rivalHosts() {
        return rivals.hosts(announcement(), clockMillis.getAsLong());
    }

    private boolean needsCall(String name) {
        Heard heard = contacts.get(name);
        return heard == null || !heard.contact().isMutual();
    }

    /** Returns the hosts to call: the members outside the ring or, while the node is unavailable, all known hosts. */
    synchronized Set<String> sources(Collection<Integer> ring) {
        Set<String> hosts = missing(ring);
        hosts.addAll(rivalHosts());
        if (awaitsAdmission() && hearsServingNode()) {
            // Many pods can wait at once, so each calls only the members whose latest announcement is of no use.
            hosts.addAll(voterHosts());
            list.names().stream().filter(this::needsCall).forEach(hosts::add);
        } else if (!isAvailable()) {
            hosts.addAll(list.names());
            hosts.addAll(own.members().names());
            Discovery discovery = settings.discovery();
            if (discovery != null && !hearsServingNode()) {
                hosts.add(discovery.service());
            }
        }
        hosts.remove(own.self().name());
        return hosts;
    }
}
