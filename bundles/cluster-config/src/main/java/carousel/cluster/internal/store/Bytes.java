package carousel.cluster.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.random.RandomGenerator;

/** An immutable byte string. It compares in constant time and never prints its content, because it may be a key. */
public final class Bytes {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] content;

    public Bytes(byte[] content) {
        this.content = content.clone();
    }

    public static Bytes of(String text) {
        return new Bytes(text.getBytes(UTF_8));
    }

    public static Bytes random(RandomGenerator random, int length) {
        byte[] content = new byte[length];
        random.nextBytes(content);
        return new Bytes(content);
    }

    public byte[] array() {
        return content.clone();
    }

    public int length() {
        return content.length;
    }

    /** Returns the SHA-256 hash in hexadecimal. */
    public String digest() {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JVM does not provide SHA-256.", e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that && MessageDigest.isEqual(content, that.content);
    }

    @Override
    public int hashCode() {
        return content.length;
    }

    @Override
    public String toString() {
        return content.length + " bytes";
    }
}
