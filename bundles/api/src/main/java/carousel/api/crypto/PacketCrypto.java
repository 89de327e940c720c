package carousel.api.crypto;

import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Encrypts and authenticates ("seals") packets, and verifies and decrypts ("opens") them, with one key, cipher and
 * hash. An instance is used by a single thread. The wire formats are:
 *
 * <pre>
 * cipher and hash:  salt(16) | AES-CBC(packet, PKCS#7) | HMAC(salt | ciphertext)
 * hash only:        packet | HMAC(packet)
 * </pre>
 */
@ConsumerType
public interface PacketCrypto extends AutoCloseable {
    /** Returns the length of the HMAC, from 16 (md5) to 64 (sha512). */
    int hashBytes();

    /** Returns the length of the salt: 16 with a cipher, otherwise 0. */
    int saltBytes();

    /** Returns the block size for padding: 16 with a cipher, otherwise 0. */
    int blockBytes();

    /** Returns the length on the wire of a packet with {@code plainBytes} bytes of plaintext. */
    default int sealedBytes(int plainBytes) {
        int padding = blockBytes() == 0 ? 0 : blockBytes() - plainBytes % blockBytes();
        return saltBytes() + plainBytes + padding + hashBytes();
    }

    /**
     * Encrypts and authenticates the remaining bytes of {@code plain}. Writes the result at the position of {@code
     * sealed} and advances that position. The input buffer is not modified.
     *
     * @throws java.nio.BufferOverflowException if the output buffer has less space than {@link #sealedBytes} returns
     * @throws IllegalStateException if this instance is closed
     */
    void seal(ByteBuffer plain, ByteBuffer sealed);

    /**
     * Seals consecutive packets in one buffer, with the same result as calling {@link #seal} for each. Override this
     * method if the implementation can process several packets in parallel.
     *
     * @param packetBytes the length of each packet, greater than 0; the last packet may be shorter
     */
    default void sealAll(ByteBuffer plain, int packetBytes, ByteBuffer sealed) {
        int position = plain.position();
        int limit = plain.limit();
        try {
            for (int at = position; at < limit; at += packetBytes) {
                seal(plain.limit(Math.min(at + packetBytes, limit)).position(at), sealed);
            }
        } finally {
            plain.limit(limit).position(position);
        }
    }

    /**
     * Verifies and decrypts the remaining bytes of {@code sealed}. Writes the result at the position of {@code plain}
     * and advances that position. The input buffer is not modified. The input comes from the network, so this method
     * must not throw for any input.
     *
     * @return true on success. False if authentication fails, the padding is invalid, the result does not fit or this
     *     instance is closed; the output buffer's position is then unchanged
     */
    boolean open(ByteBuffer sealed, ByteBuffer plain);

    /** Erases the key material from memory as far as possible. */
    @Override
    void close();
}
