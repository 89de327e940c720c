package carousel.itest.simulator.check;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Records the messages of one stream of one incarnation: when each was accepted, and its position in the order. */
final class SentMessages {
    private int accepted;
    private int onWire;
    private long waitingBytes;
    private int[] bytes = new int[16];
    private @Nullable RingRecord[] causeRings = new @Nullable RingRecord[16];
    private int[] causes = new int[16];
    private @Nullable RingRecord[] rings = new @Nullable RingRecord[16];
    private int[] positions = new int[16];

    /** Records an accepted message. It must be ordered after all messages before {@code place} in that ring (E-4). */
    void accept(int length, @Nullable RingRecord ring, int position) {
        if (accepted == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * accepted);
            causeRings = Arrays.copyOf(causeRings, 2 * accepted);
            causes = Arrays.copyOf(causes, 2 * accepted);
            rings = Arrays.copyOf(rings, 2 * accepted);
            positions = Arrays.copyOf(positions, 2 * accepted);
        }
        bytes[accepted] = length;
        causeRings[accepted] = ring;
        causes[accepted] = position;
        waitingBytes += length;
        accepted++;
    }

    /** Records the position of the next message when a packet completes it, and returns the message's number. */
    int complete(RingRecord ring, int position) {
        int number = onWire++;
        rings[number] = ring;
        positions[number] = position;
        waitingBytes -= bytes[number];
        return number;
    }

    /** Returns the number of accepted messages. */
    int accepted() {
        return accepted;
    }

    /** Returns the number of messages that were sent completely. */
    int onWire() {
        return onWire;
    }

    /** Returns the number of bytes that were accepted but not yet sent. */
    long waitingBytes() {
        return waitingBytes;
    }

    @Nullable
    RingRecord causeRing(int number) {
        return causeRings[number];
    }

    int cause(int number) {
        return causes[number];
    }

    /** Returns the ring in which a message was sent, or null if it has not been sent. */
    @Nullable
    RingRecord ring(int number) {
        return rings[number];
    }

    int position(int number) {
        return positions[number];
    }
}
