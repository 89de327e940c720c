package carousel.blocks.internal.replication;

import org.jspecify.annotations.Nullable;

/** Saves and restores a state in chunks, so that a transfer needs little extra memory. */
public interface ChunkedSnapshots {
    /** The recommended size of a chunk. A chunk may be larger if it holds a single large item. */
    int CHUNK_BYTES = 96 << 10;

    /** The state at one point in time. An abandoned snapshot is dropped without notice. */
    @FunctionalInterface
    interface Snapshot {
        /**
         * Returns the next chunk, or null after the last one. Calls are serialized, but they run on another thread
         * while further commands are applied.
         */
        byte @Nullable [] nextChunk();
    }

    /** Builds a new state next to the current one. An abandoned restore is dropped without notice. */
    interface Restore {
        /** Adds a chunk, exactly as {@link Snapshot#nextChunk} returned it. The current state must not change. */
        void addChunk(byte[] chunk);

        /** Replaces the current state. If no chunk was added, the new state is the initial, empty state. */
        void finish();
    }

    /** Captures the current state. Commands wait during this call, so copy references at most, not the data. */
    Snapshot snapshot();

    /** Begins to replace the state. */
    Restore restore();
}
