package carousel.blocks.internal.replication;

/** The memory limits of one replica, as fractions of the heap. */
public record MemoryLimits(long heapBytes) {
    /** The heap that a member needs for each byte of the state. */
    public static final int HEAP_PER_STATE_BYTE = 4;

    /** Returns the size of the state that the heap is enough for. */
    public long stateBytes() {
        return heapBytes / HEAP_PER_STATE_BYTE;
    }

    /** Returns whether the heap suffices for a state of this size. */
    public boolean holdsState(long stateBytes) {
        // The parallel collector reports up to a ninth less than -Xmx, because it leaves out one survivor space.
        return stateBytes <= stateBytes() + stateBytes() / 8;
    }

    /** Returns the largest state that a member holds. The rest of the heap is for the log and the application. */
    public long maxStateBytes() {
        return heapBytes / 2;
    }

    /** Throws {@link HeapTooSmallError} if a state exceeds {@link #maxStateBytes}. */
    public void requireHeapFor(long stateBytes) {
        if (stateBytes > maxStateBytes()) {
            throw new HeapTooSmallError("The state has more than " + maxStateBytes()
                    + " bytes, which is half of this member's heap. Raise -Xmx to " + HEAP_PER_STATE_BYTE
                    + " times the other members' maxStateBytes, and restart. Keep the data directory.");
        }
    }

    /** The commands that one member has in flight, and also the leader's uncommitted entries. */
    public long windowBytes() {
        return Math.min(heapBytes / 512, 512 << 10);
    }

    /** The unconfirmed bytes on the way to one member. They are all that the token can have to wait behind. */
    public int streamWindowBytes() {
        return (int) Math.max(256, windowBytes() / 4);
    }

    /** The applied entries that stay in memory, so that a member that was briefly away needs no snapshot. */
    public long retainedBytes() {
        return Math.min(heapBytes / 64, 64 << 20);
    }

    /**
     * The applied entries that stay in memory while no member is known to need them. The garbage collector copies the
     * retained entries, which costs a busy member about a tenth of its CPU time at the larger limit.
     */
    public long minRetainedBytes() {
        return Math.min(retainedBytes(), 4 << 20);
    }

    /** The entries that may wait for the state machine, the disk or a joining member, and the pending commands. */
    public long backlogBytes() {
        return heapBytes / 8;
    }

    /** The received messages that wait for the protocol thread, and the commands that wait for the leader. */
    public long queueBytes() {
        return heapBytes / 16;
    }

    /** Returns the growth of the log after which a new snapshot is written. A restart reads that log into memory. */
    public long logBytesPerSnapshot(long snapshotBytes) {
        return Math.max(2 * retainedBytes(), Math.min(snapshotBytes, backlogBytes()));
    }
}
