package carousel.blocks.internal.objects;

import carousel.blocks.internal.objects.Expiries.Expiry;
import carousel.blocks.internal.objects.SharedState.Ephemeral;
import carousel.blocks.internal.objects.SharedState.Staging;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds and evaluates the commands of a restore (replication-backup 3). A backup can be far larger than a command, so
 * its entries are staged in batches, and one last command makes them visible.
 *
 * <p>Invariant: the visible tables change only in the swap, and the swap installs exactly the batches of one restore.
 * Each command carries the restore's id, and has no effect unless the staged entries have the same id.
 */
public final class RestoreCommands {
    private RestoreCommands() {}

    /** Returns the command that starts a restore. It discards the staged entries of any other. */
    public static ByteBuffer begin(long id) {
        return start(ObjectCommands.RESTORE_BEGIN, id, 0).toBuffer();
    }

    /** Returns the command that stages an {@link EntryBatch}. */
    public static ByteBuffer stage(long id, byte[] batch) {
        return start(ObjectCommands.RESTORE_STAGE, id, batch.length)
                .putRaw(batch)
                .toBuffer();
    }

    /** Returns the command that replaces the tables with the staged ones. */
    public static ByteBuffer swap(long id) {
        return start(ObjectCommands.RESTORE_SWAP, id, 0).toBuffer();
    }

    /** Returns the command that discards the staged entries. */
    public static ByteBuffer abort(long id) {
        return start(ObjectCommands.RESTORE_ABORT, id, 0).toBuffer();
    }

    private static Encoder start(byte kind, long id, int furtherBytes) {
        return new Encoder(1 + Long.BYTES + furtherBytes).putByte(kind).putLong(id);
    }

    /** Returns the state after a command, or null if the command belongs to a restore that has ended. */
    static @Nullable SharedState evaluate(
            SharedState state, int kind, ReplicaMember sender, long revision, Decoder command) {
        long id = command.getLong();
        if (kind == ObjectCommands.RESTORE_BEGIN) {
            // The later restore wins. If it had to wait, one that hangs on a stalled disk would block all others.
            return state.withStaging(new Staging(id, sender, SharedState.EMPTY));
        }
        Staging staging = state.staging();
        if (staging == null || staging.id() != id) {
            return null;
        }
        return switch (kind) {
            case ObjectCommands.RESTORE_STAGE ->
                state.withStaging(new Staging(id, staging.owner(), withBatch(staging.entries(), revision, command)));
            case ObjectCommands.RESTORE_SWAP -> swapped(state, staging.entries(), revision);
            default -> state.withStaging(null);
        };
    }

    private static SharedState withBatch(SharedState entries, long revision, Decoder batch) {
        SharedState[] result = {entries};
        EntryBatch.read(batch, (table, key, value, timeToLiveMillis) -> {
            result[0] = result[0].withEntry(table, key, value);
            if (timeToLiveMillis != 0) { // The time starts after the swap, because only the visible clock advances.
                result[0] = result[0].withExpiry(new Expiry(table, key, revision, timeToLiveMillis));
            }
        });
        return result[0];
    }

    private static SharedState swapped(SharedState live, SharedState staged, long revision) {
        SharedState next = staged.withLocks(live.locks());
        // An ephemeral entry describes a running member, which would not know that it has to put the entry again.
        for (Map.Entry<String, Ephemeral> entry : live.ephemerals().entries()) {
            Ephemeral kept = entry.getValue();
            byte[] value = Objects.requireNonNull(live.table(kept.table()).get(kept.key()));
            next = next.withEntry(kept.table(), kept.key(), value).withOwner(kept.table(), kept.key(), kept.owner());
        }
        // A holder may have read entries that no longer exist. Ending its grant makes its ifHeld conditions false.
        for (Map.Entry<String, LockQueue> lock : live.locks().entries()) {
            next = next.withLock(lock.getKey(), lock.getValue().withoutHolder(revision));
        }
        return next;
    }
}
