package carousel.totem.internal.message;

import carousel.totem.internal.wire.Mcast;
import carousel.totem.internal.wire.PackedMessages;

/**
 * The size classes of pooled frames. A frame that is being packed reserves header space for the maximum number of parts
 * (messages or fragments), because the actual number is only known when the frame is complete.
 */
public enum FrameSize {
    TINY(512, 16),
    SMALL(4096, 128),
    /** Fits a message of 16 KiB with all its headers. */
    MEDIUM(20_480, 512),
    LARGE(69_632, 2048);

    private static final FrameSize[] ALL = values();

    private final int capacity;
    private final int maxParts;

    FrameSize(int capacity, int maxParts) {
        this.capacity = capacity;
        this.maxParts = maxParts;
    }

    int capacity() {
        return capacity;
    }

    /** Returns the maximum number of messages or fragments in a frame of this size. */
    int maxParts() {
        return maxParts;
    }

    /** Returns the offset of the data in a frame that is being packed. */
    int headroom() {
        return Mcast.LENGTH + PackedMessages.headerLength(maxParts);
    }

    /** Returns the smallest size that fits a datagram of this length. */
    public static FrameSize forDatagram(int length) {
        for (FrameSize size : ALL) {
            if (length <= size.capacity) {
                return size;
            }
        }
        throw new IllegalStateException("An accepted datagram of " + length + " bytes exceeds the largest frame size");
    }

    /** Returns the smallest size that fits the given number of parts and their total length. */
    static FrameSize forPacking(int dataBytes, int parts) {
        for (FrameSize size : ALL) {
            if (parts <= size.maxParts && dataBytes <= size.capacity - size.headroom()) {
                return size;
            }
        }
        throw new IllegalStateException(parts + " parts with " + dataBytes + " bytes exceed the largest frame size");
    }
}
