package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.message.RaftMessage;
import carousel.blocks.internal.raft.message.RaftMessage.Chunk;
import carousel.blocks.internal.raft.message.RaftMessage.Pull;
import carousel.blocks.internal.replication.ChunkedSnapshots;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains a snapshot from another member, which replaces the thesis's InstallSnapshot (5.1). A snapshot holds only
 * committed entries, so any member can be the donor, and it stays valid when the leader changes. The receiver grants
 * credit as it consumes the chunks, so only two windows of them are in memory at a time.
 */
final class SnapshotReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);
    private static final int MIN_TIMEOUT_TICKS = 2 * Engine.TICKS_PER_SECOND;
    private static final int MAX_TIMEOUT_TICKS = 30 * Engine.TICKS_PER_SECOND;

    private static final class Transfer {
        final long id;
        final Peer donor;
        final long minIndex;
        final ChunkedSnapshots.Restore restore;
        final StoreWriter.Draft draft;

        @Nullable
        CommittedState committed;

        int nextNumber;
        long receivedBytes;
        long restoredBytes;
        long storedBytes;
        long creditBytes;
        int idleTicks;

        Transfer(Consensus consensus, Peer donor, long minIndex) {
            this.donor = donor;
            this.minIndex = minIndex;
            id = consensus.environment().uniqueNumber();
            restore = consensus.applier().newRestore();
            draft = consensus.disk().newDraft();
        }

        long consumedBytes() {
            return Math.min(restoredBytes, storedBytes);
        }
    }

    private final Consensus consensus;
    private @Nullable Transfer transfer;
    private int attempts;

    /** Doubles with each silent donor, because a large state can take long to capture. */
    private int timeoutTicks = MIN_TIMEOUT_TICKS;

    SnapshotReceiver(Consensus consensus) {
        this.consensus = consensus;
    }

    boolean isReceiving() {
        return transfer != null;
    }

    /** Requests a snapshot. Donors take turns, so that one whose state machine is blocked or fails is skipped. */
    void start(long minIndex) {
        if (transfer != null || consensus.commitIndex() >= minIndex) {
            return;
        }
        List<Peer> donors = consensus
                .peers()
                .matching(peer -> peer.clusterId().equals(consensus.clusterId())
                        && peer.report().isCaughtUp()
                        && peer.report().process() != consensus.process());
        // Followers come first, because chunks would delay the leader's entries. Among them, voters come first.
        donors.sort(Comparator.comparing(
                        (Peer peer) -> !peer.report().configuration().isVoter(peer.node(), peer.identity()))
                .thenComparing(peer -> peer.report().isLeader()));
        if (!donors.isEmpty()) {
            Transfer started = new Transfer(consensus, donors.get(attempts++ % donors.size()), minIndex);
            transfer = started;
            LOG.info(
                    "Group {}: requesting the state from {}",
                    consensus.settings().group(),
                    started.donor.address());
            consensus.requestReview();
        }
    }

    /**
     * Passes a chunk to the disk and to the state machine. Both build the new state aside, so a crash or a cancelled
     * transfer leaves the old state intact. The first chunk is the committed state, and the last one is empty.
     */
    void received(Chunk chunk) {
        Transfer running = transfer;
        if (running == null || chunk.transfer() != running.id || chunk.number() < running.nextNumber) {
            return;
        }
        if (chunk.number() > running.nextNumber++) { // A chunk is lost, and the donor cannot produce it again.
            cancel();
            return;
        }
        running.idleTicks = 0;
        if (chunk.isLast()) {
            finish(running, Objects.requireNonNull(running.committed));
            return;
        }
        long bytes = running.receivedBytes + chunk.sizeBytes();
        running.receivedBytes = bytes;
        if (chunk.number() == 0) {
            running.committed = CommittedState.decode(chunk.bytes());
        } else {
            consensus.applier().run(() -> running.restore.addChunk(chunk.bytes()));
        }
        consensus.applier().run(() -> consensus.host().post(() -> running.restoredBytes = bytes));
        consensus.disk().write(running.draft, chunk.bytes(), () -> running.storedBytes = bytes);
    }

    private void finish(Transfer finished, CommittedState committed) {
        attempts = 0;
        timeoutTicks = MIN_TIMEOUT_TICKS;
        if (committed.index() <= consensus.commitIndex() || consensus.log().contains(committed.position())) {
            // Later entries may have been acknowledged, so a log that has reached the snapshot must stay.
            cancel();
            consensus.matched(committed.index());
            consensus.commit(committed.index());
            return;
        }
        transfer = null;
        consensus.install(committed, finished.draft, finished.restore);
        LOG.info("Group {}: received the state, {} bytes", consensus.settings().group(), finished.receivedBytes);
    }

    /** Allows the donor to send as much as the state machine and the disk have consumed. */
    void flush() {
        Transfer running = transfer;
        if (running == null) {
            return;
        }
        long creditBytes = running.consumedBytes() + 2 * consensus.limits().windowBytes();
        if (creditBytes > running.creditBytes && consensus.route().undelivered(RaftMessage.Type.PULL) == 0) {
            boolean isStart = running.creditBytes == 0;
            running.creditBytes = creditBytes;
            // The leader also receives the message, and keeps the entries after the snapshot while these arrive.
            Set<GroupMember> recipients = new TreeSet<>(List.of(running.donor.address()));
            GroupMember leader = consensus.leader();
            if (leader != null) {
                recipients.add(leader);
            }
            consensus.send(
                    recipients, new Pull(running.id, running.donor.process(), isStart, running.minIndex, creditBytes));
        }
    }

    void membershipChanged() {
        if (transfer != null && consensus.peers().get(transfer.donor.address()) == null) {
            cancel();
        }
    }

    void cancel() {
        if (transfer != null) {
            consensus.disk().discard(transfer.draft);
            transfer = null;
            consensus.requestReview();
        }
    }

    /**
     * Counts the donor's silence only while everything received is consumed. Otherwise this member is the slow one.
     */
    void tick() {
        Transfer running = transfer;
        if (running != null && running.consumedBytes() == running.receivedBytes && ++running.idleTicks > timeoutTicks) {
            LOG.warn(
                    "Group {}: {} does not send its state. Trying the next member.",
                    consensus.settings().group(),
                    running.donor.address());
            timeoutTicks = Math.min(2 * timeoutTicks, MAX_TIMEOUT_TICKS);
            cancel();
        }
    }
}
