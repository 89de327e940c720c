package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.Ack;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends this voter's acknowledgements to the followers whose applications wait for a commit. Such a follower counts them
 * itself (Z-6), which saves it the detour through the leader. The choice of the recipients affects only speed.
 */
final class DirectAcks {
    private final Consensus consensus;

    /**
     * The index of each process's last command, until this member has applied it. The sender waits for its result, or
     * for a lock whose queue does not show it yet.
     */
    private final Map<Long, Long> writers = new HashMap<>();

    /** The durable index at the last flush, and the members that it was sent to. */
    private long lastIndex;

    private List<GroupMember> lastRecipients = List.of();

    DirectAcks(Consensus consensus) {
        this.consensus = consensus;
    }

    void termChanged() {
        writers.clear();
        lastIndex = 0;
        lastRecipients = List.of();
    }

    /** Acknowledges the entries that have become durable, unless they are committed already. */
    void flush() {
        long durableIndex = consensus.durableIndex();
        if (durableIndex <= lastIndex) {
            return;
        }
        long previousIndex = lastIndex;
        lastIndex = durableIndex;
        lastRecipients = List.of();
        VoterConfiguration configuration = consensus.configuration();
        if (!consensus.isVoterIn(configuration) || (!consensus.isLeader() && isPairEnough())) {
            return;
        }
        boolean hasHandOver = scanEntries(previousIndex, durableIndex);
        if (durableIndex > consensus.commitIndex() && (hasHandOver || !writers.isEmpty())) {
            lastRecipients = consensus
                    .peers()
                    .matching(peer -> (hasHandOver || writers.containsKey(peer.process()))
                            && configuration.isVoter(peer.node(), peer.identity())
                            && !peer.address().equals(consensus.address())
                            && !peer.address().equals(consensus.leader()))
                    .stream()
                    .map(Peer::address)
                    .toList();
            consensus.route().sendOnce(lastRecipients, new Ack(consensus.identity(), durableIndex));
        }
    }

    /** Records the writers of new entries, and returns whether one of these passes a lock to another member. */
    private boolean scanEntries(long afterIndex, long endIndex) {
        long appliedIndex =
                Math.max(consensus.applier().appliedIndex(), consensus.log().baseIndex());
        writers.values().removeIf(index -> index <= appliedIndex);
        boolean hasHandOver = false;
        for (long index = Math.max(afterIndex, appliedIndex) + 1; index <= endIndex; index++) {
            if (consensus.log().get(index).payload() instanceof Command command) {
                if (command.id().process() != consensus.process()) {
                    writers.put(command.id().process(), index);
                }
                hasHandOver = hasHandOver || consensus.applier().isHandOver(command.bytes());
            }
        }
        return hasHandOver;
    }

    /** Returns whether the leader and one follower are a majority. */
    private boolean isPairEnough() {
        return consensus.configuration().majority() <= 2;
    }

    /** Returns whether a follower reaches this leader's commit index with the last acknowledgement and its own. */
    boolean letsCommit(Peer follower) {
        return lastIndex >= consensus.commitIndex()
                && lastRecipients.contains(follower.address())
                && isPairEnough()
                && consensus.hasAcknowledgedCommit(follower);
    }
}
