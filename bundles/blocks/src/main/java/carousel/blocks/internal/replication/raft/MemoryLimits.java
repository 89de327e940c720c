package carousel.blocks.internal.replication.raft;

/** The memory limits of one replica, as fractions of the heap. */
record MemoryLimits(long heapBytes) {
    /** The commands that one member has in flight, and also the leader's uncommitted entries. */
    long windowBytes() {
        return Math.min(heapBytes / 512, 512 << 10);
    }

    /** The applied entries that stay in memory, so that a member that was briefly away needs no snapshot. */
    long retainedBytes() {
        return Math.min(heapBytes / 64, 64 << 20);
    }

    /** The entries that may wait for the state machine, the disk or a joining member, and the pending commands. */
    long backlogBytes() {
        return heapBytes / 8;
    }

    /** The received messages that wait for the protocol thread, and the commands that wait for the leader. */
    long queueBytes() {
        return heapBytes / 16;
    }

    /** Returns the growth of the log after which a new snapshot is written. A restart reads that log into memory. */
    long logBytesPerSnapshot(long snapshotBytes) {
        return Math.max(2 * retainedBytes(), Math.min(snapshotBytes, backlogBytes()));
    }
}
