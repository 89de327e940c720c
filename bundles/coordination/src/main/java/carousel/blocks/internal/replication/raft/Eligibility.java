package carousel.blocks.internal.replication.raft;

import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.replication.log.Lineage;
import carousel.blocks.internal.replication.log.Stamps;
import carousel.blocks.internal.replication.log.VoterConfiguration;
import carousel.blocks.internal.replication.message.RaftMessage.Report;
import carousel.blocks.internal.replication.raft.RaftPeers.Peer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the members' reports whether this member may become the leader, and whose votes it needs. Reports can be
 * out of date, so safety rests on the votes alone.
 */
final class Eligibility {
    /**
     * The conditions of one election.
     *
     * @param voters the identities whose votes count
     * @param needed how many of them must vote
     * @param first the configuration that the winner appends first, or null after an ordinary election
     */
    record Plan(List<Long> voters, int needed, @Nullable VoterConfiguration first) {
        /** Returns a plan in which every seat of the new configuration must vote. */
        static Plan unanimous(VoterConfiguration first) {
            return new Plan(List.copyOf(first.seats().values()), first.seats().size(), first);
        }
    }

    private final Consensus consensus;
    private final RaftPeers peers;

    /** Whether this member has ever met a member with state, or had state itself. */
    private boolean hasSeenState;

    private long highestStamp;

    /** Whether the members and the ring have been unchanged for so long that every running member has reported. */
    boolean isGroupSettled;

    Eligibility(Consensus consensus) {
        this.consensus = consensus;
        peers = consensus.peers;
    }

    /** Remembers two facts beyond the life of their source: that a state has existed (Z-9), and its stamps (Z-15). */
    void reported(Peer peer) {
        Report report = peer.report();
        hasSeenState |= peer.hasState();
        highestStamp = Math.max(
                highestStamp, report.configuration().stamps().at(report.last().index()));
    }

    boolean hasSeenState() {
        return hasSeenState;
    }

    /** Returns whether this member or a reachable one knows that a state has existed. */
    boolean isStateKnown() {
        return hasSeenState || peers.all().stream().anyMatch(Peer::hasSeenState);
    }

    /** Returns the reachable members with a whole state that this member could continue with. */
    List<Peer> copies() {
        return peers.matching(peer -> peer.hasCopy() && !peer.lineage().isUnrelatedTo(consensus.lineage()));
    }

    /** Returns the plan of an ordinary election (Z-3), or null if this member cannot win one. */
    @Nullable
    Plan election() {
        VoterConfiguration latest = consensus.configuration();
        boolean isVoter = consensus.isSeatedIn(latest) || (!consensus.isConfigurationCommitted() && mayLeadUnseated());
        // An unseated candidate has no part in a takeover (Z-10). From four seats on, the votes of members that have
        // since lost their data and a late vote of one survivor could add up to a majority that bypasses the takeover.
        int needed = consensus.isSeatedIn(latest) || latest.voters().count() < 4
                ? latest.majority()
                : Math.max(latest.majority(), latest.seats().size());
        return isVoter && latest.lineage().equals(consensus.lineage()) && consensus.hasMajority()
                ? new Plan(List.copyOf(latest.seats().values()), needed, null)
                : null;
    }

    /**
     * Returns whether this member may have the only log that can win, although its uncommitted configuration gives it no
     * seat. That configuration then removes this member, or begins a generation that a member without a vote has founded.
     */
    private boolean mayLeadUnseated() {
        VoterConfiguration previous = consensus.log.configurationAt(consensus.log.configurationIndex() - 1);
        return consensus.isSeatedIn(previous)
                || consensus.configuration().lineage().supersedes(previous.lineage());
    }

    /** Returns the plan of a takeover (Z-10), or null. Call this only if there is no {@link #election}. */
    @Nullable
    Plan takeover() {
        VoterConfiguration latest = consensus.configuration();
        if (!consensus.isSeatedIn(latest) || !latest.lineage().equals(consensus.lineage())) {
            return null;
        }
        VoterConfiguration next = afterTakeover(latest, consensus.isConfigurationCommitted());
        return next == null ? null : Plan.unanimous(next);
    }

    /** Returns whether a holder of a seat whose log has this configuration could win an election or take over. */
    boolean canElect(VoterConfiguration latest, boolean isCommitted) {
        return peers.hasMajority(latest, latest.lineage()) || afterTakeover(latest, isCommitted) != null;
    }

    /** Returns the configuration in which restarted members replace their predecessors, if that loses nothing. */
    private @Nullable VoterConfiguration afterTakeover(VoterConfiguration latest, boolean isCommitted) {
        Lineage lineage = latest.lineage();
        List<Integer> replaced = peers.replacedSeats(latest, lineage);
        int present = peers.presentSeats(latest, lineage).size();
        // Every majority that committed an entry contains a seat that was not replaced, as long as the replaced seats
        // are no majority. All of those seats are present and must vote, so the winner has every committed entry.
        // The argument needs this configuration to be the only one in use: it is committed, and no change follows it.
        if (!isCommitted
                || latest.isChanging()
                || replaced.size() >= latest.majority()
                || present + replaced.size() < latest.seats().size()) {
            return null;
        }
        Report survivor = peers.newestHolder(latest);
        VoterConfiguration next = latest;
        for (int node : replaced) {
            List<Peer> successors = peers.matching(peer -> peer.node() == node
                    && (peer.lineage().isNone() || peer.lineage().equals(lineage)));
            if (successors.isEmpty()) {
                return null;
            }
            Peer successor = successors.get(0);
            // A successor can have entries from a leader that has since lost them, and then votes for no survivor.
            if (survivor != null && successor.report().last().isAfter(survivor.last())) {
                return null;
            }
            next = next.withSeat(node, successor.identity());
        }
        return next;
    }

    /** Returns whether no member that is present has state, and that is known for all of them. */
    boolean isGroupEmpty() {
        return peers.haveAllReported() && peers.matching(Peer::hasState).isEmpty() && !consensus.hasState();
    }

    /** Returns whether all configured voters are present. No other member can then have a state that matters. */
    boolean areAllVotersPresent() {
        return peers.areAllPresent(consensus.founders);
    }

    /**
     * Returns whether a voter that is absent may have a state (Z-9). Members without data cannot tell a first start from
     * a restart, and a majority of them proves nothing: the voter with the state may be down, cut off, or using
     * outdated addresses.
     */
    boolean mayAbsentVoterHaveState() {
        Voters configured = consensus.founders;
        if (areAllVotersPresent()) {
            return false;
        }
        // A state that is only in memory cannot be on a ring node that runs no member, such as a Corosync daemon.
        return !(consensus.settings.store() == null
                && isGroupSettled
                && peers.ringNodes().stream().filter(configured::allows).count() >= configured.count());
    }

    /** Returns the seats that a founding by this member would fill. */
    NavigableMap<Integer, Long> foundingSeats() {
        Voters configured = consensus.founders;
        return seats(configured, peer -> peer.report().configured().equals(configured));
    }

    /**
     * Returns the plan for founding a lineage (Z-9), or null.
     *
     * @param isRequested whether the application wants an empty state, although an earlier one may exist
     */
    @Nullable
    Plan founding(boolean isRequested) {
        Voters configured = consensus.founders;
        // A member that has not reported yet may have a state. One that has a lineage is joined, and never outvoted.
        if (!configured.allows(consensus.address.nodeId())
                || !peers.haveAllReported()
                || !peers.matching(peer -> !peer.lineage().isNone()).isEmpty()
                || (!isRequested && (isStateKnown() || mayAbsentVoterHaveState() || canSmallerGroupBeFounded()))) {
            return null;
        }
        NavigableMap<Integer, Long> seats = foundingSeats();
        Lineage lineage = new Lineage(consensus.environment.uniqueNumber(), clockMillis());
        // The founders vote unanimously, and each of them enters the new term. Two foundings would each need a
        // majority with the same configuration, so they would share a member, which votes only once.
        return seats.size() < configured.majority()
                ? null
                : firstOfLineage(new VoterConfiguration(lineage, Stamps.NONE, configured, seats, false, 0));
    }

    /** Members that disagree on the size could found two lineages at the same time. The smaller size goes first. */
    private boolean canSmallerGroupBeFounded() {
        return consensus.founders.nodes().isEmpty()
                && peers.all().stream()
                        .map(peer -> peer.report().configured())
                        .filter(other -> other.nodes().isEmpty() && other.count() < consensus.founders.count())
                        .anyMatch(other -> other.count() > 0 && countNodesWith(other) >= other.majority());
    }

    private long countNodesWith(Voters configured) {
        return peers.matching(peer -> peer.report().configured().equals(configured)).stream()
                .map(Peer::node)
                .distinct()
                .count();
    }

    /**
     * Returns the plan for a new generation that continues from this member's log (Z-11), or null.
     *
     * @param isForced whether this member becomes the only voter, instead of needing a majority of the voters' nodes
     */
    @Nullable
    Plan continuation(boolean isForced) {
        VoterConfiguration latest = consensus.configuration();
        if (!consensus.hasState() || copies().isEmpty() || !peers.haveAllReported()) {
            return null;
        }
        Predicate<Peer> isRelated = peer -> !peer.lineage().isUnrelatedTo(latest.lineage());
        // The generation must exceed all earlier ones, also those of absent members, for which the clock has to do.
        long generation = clockMillis();
        for (Peer peer : peers.matching(isRelated)) {
            // The member with the newest log continues, so that as little as possible is lost.
            if (peer.report().last().isAfter(consensus.log.last())) {
                return null;
            }
            generation = Math.max(generation, peer.lineage().generation() + 1);
        }
        Voters voters = isForced ? Voters.of(List.of(consensus.address.nodeId())) : latest.voters();
        NavigableMap<Integer, Long> seats = seats(voters, isRelated);
        Lineage lineage = new Lineage(latest.lineage().origin(), generation);
        int version = latest.version() + (isForced ? 1 : 0);
        return seats.size() < voters.majority()
                ? null
                : firstOfLineage(new VoterConfiguration(lineage, latest.stamps(), voters, seats, false, version));
    }

    private Plan firstOfLineage(VoterConfiguration first) {
        return Plan.unanimous(first.withStamps(newStamps(0, first)));
    }

    /** Seats this member if it may vote, and one suitable member of each further node. */
    private NavigableMap<Integer, Long> seats(Voters voters, Predicate<Peer> isSuitable) {
        NavigableMap<Integer, Long> seats = new TreeMap<>();
        if (voters.allows(consensus.address.nodeId())) {
            seats.put(consensus.address.nodeId(), consensus.identity());
        }
        for (Peer peer : peers.matching(isSuitable)) {
            if (voters.allows(peer.node()) && seats.size() < voters.count()) {
                seats.putIfAbsent(peer.node(), peer.identity());
            }
        }
        return seats;
    }

    /** Returns the latest clock among the members, so that one clock that was reset does not lower the stamps. */
    private long clockMillis() {
        long latest = consensus.environment.wallClockMillis();
        for (Peer peer : peers.all()) {
            latest = Math.max(latest, peer.report().clockMillis());
        }
        return latest;
    }

    /**
     * Returns the stamps for a configuration that this member appends next. They exceed a number, the clocks, and every
     * stamp that this member knows of (Z-15).
     */
    Stamps newStamps(long minimum, VoterConfiguration next) {
        long ownStamp = consensus.configuration().stamps().at(consensus.log.lastIndex());
        long base = Stamps.newBase(
                clockMillis(), consensus.ringSequence, Math.max(minimum, Math.max(ownStamp, highestStamp)));
        return new Stamps(base, peers.allowUpgraded(next) ? consensus.log.lastIndex() + 1 : 0);
    }
}
