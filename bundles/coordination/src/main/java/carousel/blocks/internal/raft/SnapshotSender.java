package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.message.RaftMessage.Chunk;
import carousel.blocks.internal.raft.message.RaftMessage.Pull;
import carousel.blocks.internal.replication.ChunkedSnapshots;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends snapshots to members that are too far behind, as fast as each receiver allows. Commands continue meanwhile. */
final class SnapshotSender {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

    /** Each snapshot keeps an old version of the state in memory. Further receivers retry later. */
    private static final int MAX_TRANSFERS = 2;

    private static final int MAX_IDLE_TICKS = 30 * Engine.TICKS_PER_SECOND;

    private static final class Transfer {
        final long id;
        final GroupMember receiver;
        ChunkedSnapshots.@Nullable Snapshot snapshot;
        long creditBytes;
        long sentBytes;
        int nextNumber;
        boolean isReading;
        int idleTicks;

        Transfer(long id, GroupMember receiver) {
            this.id = id;
            this.receiver = receiver;
        }
    }

    private final Consensus consensus;
    private final Executor thread;
    private final Map<GroupMember, Transfer> transfers = new TreeMap<>();

    /** The snapshots that the state machine has yet to take. A blocked one must not collect more of them. */
    private int pendingSnapshots;

    SnapshotSender(Consensus consensus) {
        this.consensus = consensus;
        thread = consensus
                .environment()
                .newSerialExecutor("transfer-" + consensus.settings().group());
    }

    void pulled(GroupMember receiver, Pull pull) {
        if (pull.isStart()) {
            transfers.remove(receiver);
            if (pull.donor() == consensus.process()
                    && consensus.commitIndex() >= pull.minIndex()
                    && Math.max(transfers.size(), pendingSnapshots) < MAX_TRANSFERS) {
                start(new Transfer(pull.transfer(), receiver));
            }
        }
        Transfer transfer = transfers.get(receiver);
        if (transfer != null && transfer.id == pull.transfer()) {
            transfer.creditBytes = Math.max(transfer.creditBytes, pull.creditBytes());
            transfer.idleTicks = 0;
            readNext(transfer);
        }
    }

    private void start(Transfer transfer) {
        transfers.put(transfer.receiver, transfer);
        // The state machine takes its snapshot after the entries that are queued now, so it matches this committed
        // state.
        byte[] committed = consensus.committed().encode();
        pendingSnapshots++;
        consensus
                .applier()
                .snapshot(
                        snapshot -> consensus.host().post(() -> {
                            pendingSnapshots--;
                            transfer.snapshot = snapshot;
                            send(transfer, committed);
                        }),
                        failure -> consensus.host().post(() -> {
                            pendingSnapshots--;
                            giveUp(transfer, failure);
                        }));
    }

    private void readNext(Transfer transfer) {
        ChunkedSnapshots.Snapshot snapshot = transfer.snapshot;
        if (snapshot == null || transfer.isReading || transfer.sentBytes >= transfer.creditBytes) {
            return;
        }
        transfer.isReading = true;
        thread.execute(() -> {
            try {
                byte[] bytes = snapshot.nextChunk();
                consensus.host().post(() -> send(transfer, bytes));
            } catch (RuntimeException | Error e) {
                consensus.host().post(() -> giveUp(transfer, e));
            }
        });
    }

    private void send(Transfer transfer, byte @Nullable [] bytes) {
        if (!transfers.containsValue(transfer)) {
            return;
        }
        Chunk chunk = new Chunk(transfer.id, transfer.nextNumber++, bytes == null, bytes == null ? new byte[0] : bytes);
        consensus.send(transfer.receiver, chunk);
        transfer.sentBytes += chunk.sizeBytes();
        transfer.isReading = false;
        if (chunk.isLast()) {
            transfers.values().remove(transfer);
        } else {
            readNext(transfer);
        }
    }

    private void giveUp(Transfer transfer, Throwable failure) {
        transfers.values().remove(transfer);
        LOG.error(
                "Group {}: saving the state for another member failed. That member will try another one.",
                consensus.settings().group(),
                failure);
    }

    void membershipChanged() {
        transfers.keySet().retainAll(consensus.peers().addresses());
    }

    void cancelAll() {
        transfers.clear();
    }

    boolean isSending() {
        return !transfers.isEmpty();
    }

    void tick() {
        transfers.values().removeIf(transfer -> ++transfer.idleTicks > MAX_IDLE_TICKS);
    }
}
