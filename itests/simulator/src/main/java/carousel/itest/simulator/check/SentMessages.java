package carousel.itest.simulator.check;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The messages of one stream of one incarnation, by number: when they were taken, and where they went on the wire. */
final class SentMessages {
    private int accepted;
    private int onWire;
    private long waitingBytes;
    private int[] bytes = new int[16];
    private @Nullable RingRecord[] causeRings = new @Nullable RingRecord[16];
    private int[] causes = new int[16];
    private @Nullable RingRecord[] rings = new @Nullable RingRecord[16];
    private int[] positions = new int[16];

    /** Takes the next message; it comes behind everything before {@code place} of that ring (E-4). */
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

    /** The next message was completed by a packet: this is its place in the order. Returns its number. */
    int complete(RingRecord ring, int position) {
        int number = onWire++;
        rings[number] = ring;
        positions[number] = position;
        waitingBytes -= bytes[number];
        return number;
    }

    /** Messages taken. */
    int accepted() {
        return accepted;
    }

    /** Messages that were sent whole. */
    int onWire() {
        return onWire;
    }

    /** Bytes taken and not sent. */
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

    /** The ring it was sent in, null while it was not. */
    @Nullable
    RingRecord ring(int number) {
        return rings[number];
    }

    int position(int number) {
        return positions[number];
    }
}
