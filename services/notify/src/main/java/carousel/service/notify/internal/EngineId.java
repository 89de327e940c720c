package carousel.service.notify.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Derives the SNMP v3 engine id (RFC 3411) from the host name. If two nodes share an id, a manager discards the traps
 * of the one with the lower boot counter.
 */
final class EngineId {
    /** The high bit and Corosync's enterprise number. */
    private static final int ENTERPRISE = 0x8000_8aa0;

    private static final byte TEXT_FORMAT = 4;
    private static final byte OCTETS_FORMAT = 5;
    private static final int MAX_CONTENT_BYTES = 27;

    private EngineId() {}

    /**
     * Returns the start of the name if that contains its whole first label, and otherwise a hash of the name. Managers
     * store the id, so the result for a name must not change.
     */
    static byte[] of(String hostName) {
        byte[] name = hostName.getBytes(StandardCharsets.UTF_8);
        int firstLabelBytes = hostName.split("\\.", 2)[0].getBytes(StandardCharsets.UTF_8).length;
        return firstLabelBytes <= MAX_CONTENT_BYTES ? encode(TEXT_FORMAT, name) : encode(OCTETS_FORMAT, sha256(name));
    }

    private static byte[] encode(byte format, byte[] content) {
        int length = Math.min(content.length, MAX_CONTENT_BYTES);
        return ByteBuffer.allocate(Integer.BYTES + 1 + length)
                .putInt(ENTERPRISE)
                .put(format)
                .put(content, 0, length)
                .array();
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256", e);
        }
    }
}
