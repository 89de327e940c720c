package carousel.knet.internal.data;

import carousel.api.internal.knet.Knet;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.PacketCheck;
import java.nio.ByteBuffer;

/** Reassembles one fragmented message. The buffer grows as needed and is reused. */
final class ReassemblyBuffer {
    private static final int GRANULARITY_BYTES = 4096;

    private final long[] received = new long[4];
    private ByteBuffer bytes = ByteBuffer.allocate(0);
    /** The sequence number from which {@link Reassembly} counts the age of this message. */
    int ageOrigin;

    private int sequence;
    private int fragmentCount;
    private int receivedCount;
    private int fragmentBytes;
    private int lastFragmentBytes;
    private long lastArrival;

    void begin(int newSequence, int newFragmentCount) {
        bytes.clear();
        sequence = newSequence;
        fragmentCount = newFragmentCount;
        receivedCount = 0;
        fragmentBytes = 0;
        lastFragmentBytes = 0;
        for (int i = 0; i < received.length; i++) {
            received[i] = 0;
        }
    }

    int sequence() {
        return sequence;
    }

    /** Returns the arrival number of the most recent fragment. */
    long lastArrival() {
        return lastArrival;
    }

    int memoryBytes() {
        return bytes.capacity();
    }

    boolean has(int fragmentNumber) {
        return (received[fragmentNumber >> 6] & 1L << (fragmentNumber & 63)) != 0;
    }

    boolean isComplete() {
        return receivedCount == fragmentCount;
    }

    /** Returns the whole message. The buffer must be complete. */
    ByteBuffer message() {
        return bytes.clear().limit((fragmentCount - 1) * fragmentBytes + lastFragmentBytes);
    }

    /**
     * Adds a fragment that has not been received before.
     *
     * @return {@code ACCEPTED}, or why the fragment is inconsistent with the earlier ones; libknet 1.25 does not check
     *     this (knet-wire 10.9)
     */
    PacketCheck add(ByteBuffer packet, int at, int length, long arrival) {
        int number = Data.fragmentNumber(packet, at);
        int size = length - Data.HEADER_BYTES;
        if (Data.fragmentCount(packet, at) != fragmentCount) {
            return PacketCheck.OTHER_FRAGMENT_COUNT;
        }
        boolean isLast = number == fragmentCount;
        if (!isLast && fragmentBytes != 0 && size != fragmentBytes) {
            return PacketCheck.OTHER_FRAGMENT_SIZE;
        }
        int frontSize = isLast ? fragmentBytes : size;
        int lastSize = isLast ? size : lastFragmentBytes;
        if ((fragmentCount - 1) * frontSize + lastSize > Knet.MAX_MESSAGE_BYTES) {
            return PacketCheck.TOO_LONG;
        }
        if (isLast) {
            lastFragmentBytes = size;
        } else if (fragmentBytes == 0) {
            fragmentBytes = size;
            reserve(Math.min(Knet.MAX_MESSAGE_BYTES, fragmentCount * size));
            reserve((fragmentCount - 1) * size + lastFragmentBytes);
            if (lastFragmentBytes != 0) {
                // The last fragment arrived first and was stored at offset 0. Move it, now that the size of the other
                // fragments is known.
                System.arraycopy(bytes.array(), 0, bytes.array(), (fragmentCount - 1) * size, lastFragmentBytes);
            }
        }
        int target = isLast && fragmentBytes == 0 ? 0 : (number - 1) * fragmentBytes;
        reserve(target + size);
        bytes.put(target, packet, at + Data.HEADER_BYTES, size);
        received[number >> 6] |= 1L << (number & 63);
        receivedCount++;
        lastArrival = arrival;
        return PacketCheck.ACCEPTED;
    }

    private void reserve(int neededBytes) {
        if (bytes.capacity() < neededBytes) {
            int capacity = (neededBytes + GRANULARITY_BYTES - 1) / GRANULARITY_BYTES * GRANULARITY_BYTES;
            ByteBuffer grown = ByteBuffer.allocate(capacity);
            grown.put(0, bytes, 0, bytes.capacity());
            bytes = grown;
        }
    }
}
