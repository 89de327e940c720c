package carousel.blocks.internal.raft;

import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.Report;
import carousel.blocks.internal.replication.Voters;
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
        /** Returns a plan in which every voter of the new configuration must vote. */
        static Plan unanimous(VoterConfiguration first) {
            return new Plan(
                    List.copyOf(first.voterIds().values()), first.voterIds().size(), first);
        }
    }

    private final Consensus consensus;
    private final RaftPeers peers;

    /** Whether this member has ever met a member with state, or had state itself. */
    private boolean hasSeenState;

    private long highestRevision;

    /** Whether the members and the ring have been unchanged for so long that every running member has reported. */
    private boolean isGroupSettled;

    Eligibility(Consensus consensus) {
        this.consensus = consensus;
        peers = consensus.peers();
    }

    /**
     * Remembers two facts beyond the life of their source: that a state has existed (Z-9), and its revisions (Z-15).
     */
    void reported(Peer peer) {
        Report report = peer.report();
        hasSeenState |= peer.hasState();
        highestRevision = Math.max(
                highestRevision,
                report.configuration().revisions().at(report.last().index()));
    }

    void setGroupSettled(boolean isSettled) {
        isGroupSettled = isSettled;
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
        return peers.matching(peer -> peer.hasCopy() && !peer.clusterId().isUnrelatedTo(consensus.clusterId()));
    }

    /** Returns the plan of an ordinary election (Z-3), or null if this member cannot win one. */
    @Nullable
    Plan election() {
        VoterConfiguration latest = consensus.configuration();
        boolean isVoter = consensus.isVoterIn(latest) || (!consensus.isConfigurationCommitted() && mayLeadAsLearner());
        // A candidate that is a learner has no part in a takeover (Z-10). From four voters on, the votes of members
        // that have since lost their data and a late vote of one survivor could add up to a majority that bypasses the
        // takeover.
        int needed = consensus.isVoterIn(latest) || latest.voters().count() < 4
                ? latest.majority()
                : Math.max(latest.majority(), latest.voterIds().size());
        return isVoter && latest.clusterId().equals(consensus.clusterId()) && consensus.hasMajority()
                ? new Plan(List.copyOf(latest.voterIds().values()), needed, null)
                : null;
    }

    /**
     * Returns whether this member may have the only log that can win, although its uncommitted configuration makes it a
     * learner. That configuration then removes this member, or begins a generation that a member without a vote has
     * bootstrapped.
     */
    private boolean mayLeadAsLearner() {
        VoterConfiguration previous =
                consensus.log().configurationAt(consensus.log().configurationIndex() - 1);
        return consensus.isVoterIn(previous)
                || consensus.configuration().clusterId().supersedes(previous.clusterId());
    }

    /** Returns the plan of a takeover (Z-10), or null. Call this only if there is no {@link #election}. */
    @Nullable
    Plan takeover() {
        VoterConfiguration latest = consensus.configuration();
        if (!consensus.isVoterIn(latest) || !latest.clusterId().equals(consensus.clusterId())) {
            return null;
        }
        VoterConfiguration next = afterTakeover(latest, consensus.isConfigurationCommitted());
        return next == null ? null : Plan.unanimous(next);
    }

    /** Returns whether a voter whose log has this configuration could win an election or take over. */
    boolean canElect(VoterConfiguration latest, boolean isCommitted) {
        return peers.hasMajority(latest, latest.clusterId()) || afterTakeover(latest, isCommitted) != null;
    }

    /** Returns the configuration in which restarted members replace their predecessors, if that loses nothing. */
    private @Nullable VoterConfiguration afterTakeover(VoterConfiguration latest, boolean isCommitted) {
        ClusterId clusterId = latest.clusterId();
        List<Integer> replaced = peers.replacedVoters(latest, clusterId);
        int present = peers.presentVoters(latest, clusterId).size();
        // Every majority that committed an entry contains a voter that was not replaced, as long as the replaced voters
        // are no majority. All of those voters are present and must vote, so the winner has every committed entry.
        // The argument needs this configuration to be the only one in use: it is committed, and no change follows it.
        if (!isCommitted
                || latest.isChanging()
                || replaced.size() >= latest.majority()
                || present + replaced.size() < latest.voterIds().size()) {
            return null;
        }
        Report survivor = peers.newestVoter(latest);
        VoterConfiguration next = latest;
        for (int node : replaced) {
            List<Peer> successors = peers.matching(peer -> peer.node() == node
                    && (peer.clusterId().isNone() || peer.clusterId().equals(clusterId)));
            if (successors.isEmpty()) {
                return null;
            }
            Peer successor = successors.get(0);
            // A successor can have entries from a leader that has since lost them, and then votes for no survivor.
            if (survivor != null && successor.report().last().isAfter(survivor.last())) {
                return null;
            }
            next = next.withVoterId(node, successor.identity());
        }
        return next;
    }

    /** Returns whether no member that is present has state, and that is known for all of them. */
    boolean isGroupEmpty() {
        return peers.haveAllReported() && peers.matching(Peer::hasState).isEmpty() && !consensus.hasState();
    }

    /** Returns whether all configured voters are present. No other member can then have a state that matters. */
    boolean areAllVotersPresent() {
        return peers.areAllPresent(consensus.initialVoters());
    }

    /**
     * Returns whether a voter that is absent may have a state (Z-9). Members without data cannot tell a first start from
     * a restart, and a majority of them proves nothing: the voter with the state may be down, cut off, or using
     * outdated addresses.
     */
    boolean mayAbsentVoterHaveState() {
        Voters configured = consensus.initialVoters();
        if (areAllVotersPresent()) {
            return false;
        }
        // A state that is only in memory cannot be on a ring node that runs no member, such as a Corosync daemon.
        return !(consensus.settings().store() == null
                && isGroupSettled
                && peers.ringNodes().stream().filter(configured::allows).count() >= configured.count());
    }

    /** Returns the identities of the voters with which this member would bootstrap. */
    NavigableMap<Integer, Long> bootstrapVoterIds() {
        Voters configured = consensus.initialVoters();
        return voterIds(configured, peer -> peer.report().configured().equals(configured));
    }

    /**
     * Returns the plan for bootstrapping a cluster (Z-9), or null.
     *
     * @param isRequested whether the application wants an empty state, although an earlier one may exist
     */
    @Nullable
    Plan bootstrap(boolean isRequested) {
        Voters configured = consensus.initialVoters();
        // A member that has not reported yet may have a state. One that has a cluster id is joined, and never outvoted.
        if (!configured.allows(consensus.address().nodeId())
                || !peers.haveAllReported()
                || !peers.matching(peer -> !peer.clusterId().isNone()).isEmpty()
                || (!isRequested && (isStateKnown() || mayAbsentVoterHaveState() || canSmallerGroupBootstrap()))) {
            return null;
        }
        NavigableMap<Integer, Long> voterIds = bootstrapVoterIds();
        ClusterId clusterId = new ClusterId(consensus.environment().uniqueNumber(), clockMillis());
        // The initial voters vote unanimously, and each of them enters the new term. Two bootstraps would each need a
        // majority with the same configuration, so they would share a member, which votes only once.
        return voterIds.size() < configured.majority()
                ? null
                : firstOfCluster(new VoterConfiguration(clusterId, Revisions.NONE, configured, voterIds, false, 0));
    }

    /** Members that disagree on the size could bootstrap two clusters at the same time. The smaller size goes first. */
    private boolean canSmallerGroupBootstrap() {
        return consensus.initialVoters().nodes().isEmpty()
                && peers.all().stream()
                        .map(peer -> peer.report().configured())
                        .filter(other -> other.nodes().isEmpty()
                                && other.count() < consensus.initialVoters().count())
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
        Predicate<Peer> isRelated = peer -> !peer.clusterId().isUnrelatedTo(latest.clusterId());
        // The generation must exceed all earlier ones, also those of absent members, for which the clock has to do.
        long generation = clockMillis();
        for (Peer peer : peers.matching(isRelated)) {
            // The member with the newest log continues, so that as little as possible is lost.
            if (peer.report().last().isAfter(consensus.log().last())) {
                return null;
            }
            generation = Math.max(generation, peer.clusterId().generation() + 1);
        }
        Voters voters = isForced ? Voters.of(List.of(consensus.address().nodeId())) : latest.voters();
        NavigableMap<Integer, Long> voterIds = voterIds(voters, isRelated);
        ClusterId clusterId = new ClusterId(latest.clusterId().origin(), generation);
        int version = latest.version() + (isForced ? 1 : 0);
        return voterIds.size() < voters.majority()
                ? null
                : firstOfCluster(
                        new VoterConfiguration(clusterId, latest.revisions(), voters, voterIds, false, version));
    }

    private Plan firstOfCluster(VoterConfiguration first) {
        return Plan.unanimous(first.withRevisions(newRevisions(0, first)));
    }

    /** Chooses this member if it may vote, and one suitable member of each further node. */
    private NavigableMap<Integer, Long> voterIds(Voters voters, Predicate<Peer> isSuitable) {
        NavigableMap<Integer, Long> voterIds = new TreeMap<>();
        if (voters.allows(consensus.address().nodeId())) {
            voterIds.put(consensus.address().nodeId(), consensus.identity());
        }
        for (Peer peer : peers.matching(isSuitable)) {
            if (voters.allows(peer.node()) && voterIds.size() < voters.count()) {
                voterIds.putIfAbsent(peer.node(), peer.identity());
            }
        }
        return voterIds;
    }

    /** Returns the latest clock among the members, so that one clock that was reset does not lower the revisions. */
    private long clockMillis() {
        long latest = consensus.environment().wallClockMillis();
        for (Peer peer : peers.all()) {
            latest = Math.max(latest, peer.report().clockMillis());
        }
        return latest;
    }

    /**
     * Returns the revisions for a configuration that this member appends next. They exceed a number, the clocks, and
     * every revision that this member knows of (Z-15).
     */
    Revisions newRevisions(long minimum, VoterConfiguration next) {
        long ownRevision =
                consensus.configuration().revisions().at(consensus.log().lastIndex());
        long base = Revisions.newBase(
                clockMillis(), consensus.ringSequence(), Math.max(minimum, Math.max(ownRevision, highestRevision)));
        return new Revisions(base, peers.allowUpgraded(next) ? consensus.log().lastIndex() + 1 : 0);
    }
}
