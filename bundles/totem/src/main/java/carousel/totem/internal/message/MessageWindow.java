package carousel.totem.internal.message;

import carousel.totem.internal.SequenceNumber;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a ring's messages by sequence number until all members have them (Corosync's sort queue, protocol rule D-1).
 * The arrays grow with the range of numbers in use, up to {@link #MAX_MESSAGES}.
 */
public final class MessageWindow {
    /** The window size: the maximum range of sequence numbers in use (totem-protocol 1). */
    public static final int MAX_MESSAGES = 16_384;

    private static final int INITIAL_CAPACITY = 64;

    private final FramePool pool;
    private @Nullable DatagramFrame[] frames = new @Nullable DatagramFrame[INITIAL_CAPACITY];
    private byte[] missCounts = new byte[INITIAL_CAPACITY];
    private int lastReleased;
    private int aru;
    private int highSeq;
    /** The highest sequence number that was found missing. */
    private int highMissed;

    private long memoryBytes;

    public MessageWindow(FramePool pool, int start) {
        this.pool = pool;
        lastReleased = start;
        aru = start;
        highSeq = start;
        highMissed = start;
    }

    /** Returns the sequence number up to which all messages have been received ("all received up to"). */
    public int aru() {
        return aru;
    }

    public int highSeq() {
        return highSeq;
    }

    public int lastReleased() {
        return lastReleased;
    }

    /** Returns the total capacity of the stored frames in bytes. */
    public long memoryBytes() {
        return memoryBytes;
    }

    public boolean isInWindow(int seq) {
        return Integer.compareUnsigned(seq - lastReleased - 1, MAX_MESSAGES) < 0;
    }

    public boolean contains(int seq) {
        return get(seq) != null;
    }

    public @Nullable DatagramFrame get(int seq) {
        return Integer.compareUnsigned(seq - lastReleased - 1, frames.length) < 0 ? frames[index(seq)] : null;
    }

    /** Stores a frame and takes ownership of it. The sequence number must be in the window and not yet present. */
    public void put(int seq, DatagramFrame frame) {
        ensureCapacity(seq);
        int index = index(seq);
        frames[index] = frame;
        memoryBytes += frame.size.capacity();
        missCounts[index] = 0;
        if (SequenceNumber.precedes(highSeq, seq)) {
            highSeq = seq;
        }
        while (aru != highSeq && frames[index(aru + 1)] != null) {
            aru++;
        }
    }

    /** Increments and returns the number of times that this message was found missing (protocol rule T-9). */
    public int countMiss(int seq) {
        ensureCapacity(seq);
        if (SequenceNumber.precedes(highMissed, seq)) {
            highMissed = seq;
        }
        int index = index(seq);
        if (missCounts[index] < Byte.MAX_VALUE) {
            missCounts[index]++;
        }
        return missCounts[index];
    }

    /** Returns all frames up to and including {@code seq} to the pool. Does nothing if they are already released. */
    public void releaseThrough(int seq) {
        while (SequenceNumber.precedes(lastReleased, seq)) {
            int index = index(lastReleased + 1);
            DatagramFrame frame = frames[index];
            if (frame != null) {
                frames[index] = null;
                memoryBytes -= frame.size.capacity();
                pool.release(frame);
            }
            missCounts[index] = 0;
            lastReleased++;
        }
        if (SequenceNumber.precedes(aru, seq)) {
            aru = seq;
        }
        if (SequenceNumber.precedes(highSeq, seq)) {
            highSeq = seq;
        }
    }

    /** Shrinks the arrays if the window is empty, unless they still hold the miss counts of missing messages. */
    public void trim() {
        boolean isEmpty = lastReleased == highSeq && !SequenceNumber.precedes(lastReleased, highMissed);
        if (isEmpty && frames.length > INITIAL_CAPACITY) {
            frames = new @Nullable DatagramFrame[INITIAL_CAPACITY];
            missCounts = new byte[INITIAL_CAPACITY];
        }
    }

    public int capacity() {
        return frames.length;
    }

    /** Releases all frames and restarts the window. The first message will be {@code start + 1}. */
    public void reset(int start) {
        for (int i = 0; i < frames.length; i++) {
            DatagramFrame frame = frames[i];
            if (frame != null) {
                pool.release(frame);
            }
        }
        frames = new @Nullable DatagramFrame[INITIAL_CAPACITY];
        missCounts = new byte[INITIAL_CAPACITY];
        memoryBytes = 0;
        lastReleased = start;
        aru = start;
        highSeq = start;
        highMissed = start;
    }

    private int index(int seq) {
        return seq & (frames.length - 1);
    }

    private void ensureCapacity(int seq) {
        int distance = seq - lastReleased;
        if (distance <= 0 || distance > MAX_MESSAGES) {
            throw new IllegalStateException("sequence number " + Integer.toUnsignedString(seq)
                    + " is outside the window that starts after " + Integer.toUnsignedString(lastReleased));
        }
        if (distance <= frames.length) {
            return;
        }
        int capacity = frames.length;
        while (capacity < distance) {
            capacity *= 2;
        }
        @Nullable DatagramFrame[] grown = new @Nullable DatagramFrame[capacity];
        byte[] grownMissCounts = new byte[capacity];
        for (int i = 1; i <= frames.length; i++) {
            int moved = lastReleased + i;
            grown[moved & (capacity - 1)] = frames[index(moved)];
            grownMissCounts[moved & (capacity - 1)] = missCounts[index(moved)];
        }
        frames = grown;
        missCounts = grownMissCounts;
    }

    @Override
    public String toString() {
        return "released " + Integer.toUnsignedString(lastReleased) + " aru " + Integer.toUnsignedString(aru) + " high "
                + Integer.toUnsignedString(highSeq) + " held "
                + Arrays.stream(frames).filter(frame -> frame != null).count();
    }
}
