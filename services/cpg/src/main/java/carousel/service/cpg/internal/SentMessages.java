package carousel.service.cpg.internal;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.zip.CRC32C;

/**
 * Checksums of the messages that this node has sent for a satellite and that are not yet delivered. Another parent may
 * briefly send for the same satellite, so this node uses the checksums to recognise its own messages on delivery.
 */
final class SentMessages {
    private final Queue<Long> checksums = new ArrayDeque<>();
    private final CRC32C crc = new CRC32C();

    void add(ByteBuffer message) {
        checksums.add(checksum(message));
    }

    /** Returns whether a delivered message matches the oldest checksum, and removes that checksum if it does. */
    boolean take(ByteBuffer message) {
        Long next = checksums.peek();
        if (next == null || next != checksum(message)) {
            return false;
        }
        checksums.remove();
        return true;
    }

    private long checksum(ByteBuffer message) {
        crc.reset();
        crc.update(message.duplicate());
        return crc.getValue();
    }
}
