package carousel.service.maglev.xdp.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Hashes names to numbers that are the same in every process, for kernel state that outlives a process. */
final class Digest {
    private Digest() {}

    /** Returns the digest of the strings in order. Each is terminated, so their boundaries affect the result. */
    static ByteBuffer of(String... texts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-512");
            for (String text : texts) {
                digest.update(text.getBytes(StandardCharsets.UTF_8));
                digest.update((byte) 0);
            }
            return ByteBuffer.wrap(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM must support SHA-512.", e);
        }
    }

    /** Returns a 64-bit digest. It is never 0, because 0 marks an unused row in the BPF maps. */
    static long number(String... texts) {
        long number = of(texts).getLong();
        return number == 0 ? 1 : number;
    }
}
