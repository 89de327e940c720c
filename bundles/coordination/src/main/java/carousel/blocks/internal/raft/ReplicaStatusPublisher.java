package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.ReportDetails;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.common.log.Futures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a member's status readable from any thread, and logs its changes. */
final class ReplicaStatusPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

    private final Consensus consensus;
    private final String group;
    private volatile ReplicaStatus published = new ReplicaStatus(
            State.JOINING,
            ReplicaDiagnosis.STARTING.reason(),
            null,
            null,
            List.of(),
            List.of(),
            0,
            0,
            0,
            0,
            0,
            0,
            List.of(),
            List.of(),
            NodeAddresses.NONE,
            0);
    private volatile @Nullable ClusterId clusterId;
    private volatile long commitIndex;
    private volatile long logBytes;
    private volatile long revision;
    private volatile boolean isUpgraded;
    private volatile long smallestHeapBytes;

    /** The heap that each voter has last reported. A voter that is down must be able to load the state later. */
    private final Map<Integer, Long> voterHeaps = new HashMap<>();

    ReplicaStatusPublisher(Consensus consensus) {
        this.consensus = consensus;
        group = consensus.settings().group();
        smallestHeapBytes = consensus.limits().heapBytes();
    }

    boolean isUpgraded() {
        return isUpgraded;
    }

    long smallestHeapBytes() {
        return smallestHeapBytes;
    }

    State state() {
        return published.state();
    }

    @Nullable
    ClusterId clusterId() {
        return clusterId;
    }

    ReplicaStatus status(int pendingOperations) {
        ReplicaStatus status = published;
        return new ReplicaStatus(
                status.state(),
                status.reason(),
                status.conflict(),
                status.self(),
                status.voters(),
                status.presentVoters(),
                status.leader(),
                status.term(),
                commitIndex,
                consensus.applier().appliedIndex(),
                pendingOperations,
                logBytes,
                status.members(),
                status.sessionNodes(),
                status.addresses(),
                revision);
    }

    void updateCounters() {
        commitIndex = consensus.commitIndex();
        logBytes = consensus.log().bytesAfter(0);
        revision = consensus.committed().revision();
    }

    /** Warns if the settings have been edited since the bootstrap, because that does not change the voters. */
    void compareVoters() {
        VoterConfiguration stored = consensus.configuration();
        if (consensus.hasState() && stored.conflictsWith(consensus.initialVoters())) {
            LOG.warn(
                    "Group {}: this member is configured with {}, but its stored state has {}, of which {} must run."
                            + " The stored voters count. {}",
                    group,
                    consensus.initialVoters(),
                    stored.voters(),
                    stored.majority(),
                    stored.voters().nodes().isEmpty()
                            ? ReplicaDiagnosis.FIXED_SIZE
                            : "Remove those that are gone at run time.");
        }
    }

    void publish(ReplicaDiagnosis diagnosis, @Nullable String conflict, @Nullable ReplicaMember self) {
        VoterConfiguration configuration = consensus.configuration();
        List<Integer> voters = configuration.isNone()
                ? consensus.initialVoters().nodes()
                : configuration.voters().nodes();
        GroupMember leader = consensus.leader();
        ReplicaStatus before = published;
        ReplicaStatus after = new ReplicaStatus(
                diagnosis.state(),
                diagnosis.reason(),
                conflict,
                self,
                voters.isEmpty() ? List.copyOf(configuration.voterIds().keySet()) : voters,
                consensus.peers().presentVoters(configuration, consensus.clusterId()),
                leader == null ? 0 : leader.nodeId(),
                consensus.term(),
                0,
                0,
                0,
                0,
                consensus.peers().reporting(),
                consensus.committed().processes().keySet().stream()
                        .map(GroupMember::nodeId)
                        .distinct()
                        .sorted()
                        .toList(),
                consensus.committed().addresses(),
                0);
        if (consensus.identity() != 0) {
            clusterId = consensus.hasState() ? consensus.clusterId() : ClusterId.NONE;
        }
        isUpgraded = consensus.committed().configuration().isUpgraded();
        published = after;
        updateHeaps(after.voters());
        log(before, after);
        if (!summary(before).equals(summary(after))) {
            Futures.loggingFailure(
                            LOG,
                            "The status listener",
                            () -> consensus.settings().statusListener().accept(status(0)))
                    .run();
        }
    }

    /** The stored value stands in for the voters that this process has not met yet. */
    private void updateHeaps(List<Integer> voters) {
        for (RaftPeers.Peer peer : consensus.peers().all()) {
            ReportDetails details = peer.details();
            voterHeaps.put(peer.node(), details == null ? Long.MAX_VALUE : details.heapBytes());
        }
        voterHeaps.keySet().retainAll(voters);
        long otherHeapBytes = voters.stream()
                .filter(node -> node != consensus.address().nodeId())
                .map(node -> voterHeaps.getOrDefault(node, consensus.otherHeapBytes()))
                .reduce(Long.MAX_VALUE, Math::min);
        if (consensus.hasState() && !published.state().isFinal()) {
            consensus.setOtherHeapBytes(otherHeapBytes);
        }
        smallestHeapBytes = Math.min(consensus.limits().heapBytes(), otherHeapBytes);
    }

    private static List<Object> summary(ReplicaStatus status) {
        return List.of(
                status.state(),
                status.reason(),
                String.valueOf(status.conflict()),
                status.voters(),
                status.presentVoters(),
                status.sessionNodes(),
                status.addresses());
    }

    private void log(ReplicaStatus before, ReplicaStatus after) {
        if (after.conflict() != null && !after.conflict().equals(before.conflict())) {
            LOG.error("Group {}: {}", group, after.conflict());
        }
        if (before.state() == State.AVAILABLE
                && after.state() == State.AVAILABLE
                && !before.voters().equals(after.voters())) {
            LOG.info("Group {}: the voters are now {}", group, after.voters());
        }
        if (after.state() == before.state()) {
            return;
        }
        if (after.state() == State.AVAILABLE) {
            LOG.info("Group {} is available, with the voters {}", group, after.voters());
        } else if (after.state() == State.STATE_LOST) {
            LOG.error("Group {}: {}", group, after.reason());
        } else if (after.state() == State.NO_MAJORITY && consensus.hasBeenAvailable()) {
            LOG.warn("Group {}: {}", group, after.reason());
        } else {
            LOG.debug("Group {}: {}", group, after.reason());
        }
    }

    void overloadChanged(boolean isOverloaded) {
        if (isOverloaded && consensus.hasBeenAvailable()) {
            LOG.warn(
                    "Group {}: more than {} bytes of commands wait for this member's {}. It accepts no more until"
                            + " that has caught up. The other members continue.",
                    group,
                    consensus.limits().backlogBytes(),
                    consensus.disk().syncedIndex() < consensus.applier().appliedIndex() ? "disk" : "state machine");
        }
    }
}
