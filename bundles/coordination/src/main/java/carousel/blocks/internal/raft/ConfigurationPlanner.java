package carousel.blocks.internal.raft;

import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.ChangeVoters;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.Voters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the leader's next configuration: it promotes learners that have caught up, and adds and removes voters (Z-8).
 *
 * <p>Each step changes one voter, so any majority of the old configuration overlaps any majority of the new one (thesis
 * 4.1). A step that creates new majorities is announced first by an entry that marks the configuration as changing. A
 * survivor that has a committed configuration without that mark therefore knows that no other one is in use (Z-10).
 */
final class ConfigurationPlanner {
    /** A request expires unless its sender repeats it, so that a change does not happen long after its timeout. */
    private static final int REQUEST_TICKS = 2 * Engine.TICKS_PER_SECOND;

    private final Consensus consensus;
    private final Eligibility candidacy;

    /** The requested changes with their remaining ticks. */
    private final Map<ChangeVoters, Integer> requests = new LinkedHashMap<>();

    /** The base of the revisions must exceed this number. */
    private long minRevisionBase;

    ConfigurationPlanner(Consensus consensus, Eligibility candidacy) {
        this.consensus = consensus;
        this.candidacy = candidacy;
    }

    /** Returns whether the configuration has a place for a learner on this node. */
    static boolean awaitsPromotion(Consensus consensus, VoterConfiguration configuration, int node, Voters configured) {
        List<Integer> present = consensus.peers().presentVoters(configuration, consensus.clusterId());
        if (present.contains(node)) {
            return false;
        }
        Voters voters = configuration.voters();
        return voters.nodes().isEmpty()
                ? configured.count() > 0 && present.size() < voters.count()
                : voters.allows(node);
    }

    void request(ChangeVoters change) {
        requests.put(change, REQUEST_TICKS);
    }

    void raiseRevisions(long minimum) {
        minRevisionBase = Math.max(minRevisionBase, Math.min(minimum, Revisions.MAX_REQUESTED));
    }

    boolean hasRequests() {
        return !requests.isEmpty();
    }

    void tick() {
        requests.replaceAll((change, ticks) -> ticks - 1);
        requests.values().removeIf(ticks -> ticks <= 0);
    }

    /** Returns the configuration to append next, or null if the current one is right. */
    @Nullable
    VoterConfiguration next(NodeAddresses addresses) {
        VoterConfiguration current = consensus.configuration();
        if (current.revisions().base() <= minRevisionBase
                || current.isUpgraded() != consensus.peers().allowUpgraded(current)) {
            return current.withRevisions(candidacy.newRevisions(minRevisionBase, current));
        }
        // A voter that lacks entries would count toward the size of a majority, but could not help to form one.
        List<Peer> caughtUp = consensus
                .peers()
                .matching(peer -> peer.clusterId().equals(consensus.clusterId())
                        && peer.term() == consensus.term()
                        && peer.report().isCaughtUp());
        for (Peer peer : caughtUp) {
            if (awaitsPromotion(consensus, current, peer.node(), peer.report().configured())
                    && consensus.peers().haveReported(current.voterIds()::containsKey)) {
                return promote(current, peer);
            }
        }
        requests.keySet()
                .removeIf(change -> change.version() != current.version()
                        || (change.isAddition() && !addresses.covers(change.node())));
        for (ChangeVoters change : requests.keySet()) {
            VoterConfiguration changed = apply(current, change, caughtUp);
            // A configuration takes effect when it is appended, so one without a majority could never be undone.
            if (changed != null && consensus.peers().hasMajority(changed, consensus.clusterId())) {
                return current.isChanging() ? changed : current.withChanging(true);
            }
        }
        // An announced change that has become impossible is withdrawn, because the mark prevents a takeover.
        return current.isChanging() ? current.withChanging(false) : null;
    }

    /**
     * Returns the next step toward promoting a learner. Replacing an identity in one step would allow two majorities.
     */
    private VoterConfiguration promote(VoterConfiguration current, Peer peer) {
        if (current.voterIds().containsKey(peer.node())) {
            return current.withVacancy(peer.node()).withChanging(true);
        }
        // In a group that only has a size, any node may replace an absent voter.
        if (current.voterIds().size() == current.voters().count()) {
            List<Integer> absent = new ArrayList<>(current.voterIds().keySet());
            absent.removeAll(consensus.peers().presentVoters(current, consensus.clusterId()));
            return current.withVacancy(absent.get(0)).withChanging(true);
        }
        return current.isChanging() ? current.withVoterId(peer.node(), peer.identity()) : current.withChanging(true);
    }

    /**
     * Returns the configuration after a change, or null if it is done or must wait. A new voter must have caught up,
     * because it enlarges the majority at once (thesis 4.2.1).
     */
    private static @Nullable VoterConfiguration apply(
            VoterConfiguration current, ChangeVoters change, List<Peer> caughtUp) {
        List<Integer> nodes = current.voters().nodes();
        if (nodes.isEmpty() || nodes.contains(change.node()) == change.isAddition()) {
            return null;
        }
        if (!change.isAddition()) {
            return current.withoutVoter(change.node());
        }
        return caughtUp.stream()
                .filter(peer -> peer.node() == change.node())
                .findFirst()
                .map(peer -> current.withVoter(peer.node(), peer.identity()))
                .orElse(null);
    }
}
