package carousel.crypto.packet;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * Generates the blocks from which salts are derived: a counter with a secret random start. Once encrypted, the blocks
 * are unpredictable and never repeat (NIST SP 800-38A, appendix C). Generating random bytes for each packet would take
 * as long as hashing a short packet.
 */
public final class SaltSource {
    static final int SALT_BYTES = 16;

    private final ByteBuffer block = ByteBuffer.allocate(SALT_BYTES);
    private long count;

    /** Creates a source with a random start value. */
    public SaltSource(SecureRandom random) {
        random.nextBytes(block.array());
        count = block.getLong(Long.BYTES);
    }

    /** Writes the next 16-byte block, which differs from all earlier ones. */
    void next(byte[] target, int offset) {
        block.putLong(Long.BYTES, count++);
        System.arraycopy(block.array(), 0, target, offset, SALT_BYTES);
    }

    void wipe() {
        Arrays.fill(block.array(), (byte) 0);
        count = 0;
    }
}
