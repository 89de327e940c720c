package carousel.crypto.packet;

import java.util.Arrays;

/** The inner and outer key pads of an HMAC (RFC 2104). */
public final class HmacPads {
    private static final byte INNER = 0x36;
    private static final byte OUTER = 0x5c;

    private final byte[] inner;
    private final byte[] outer;

    /**
     * Derives the pads from a key.
     *
     * @param key the key, at most one block long; the caller must hash a longer key first
     */
    public HmacPads(byte[] key, int blockBytes) {
        inner = Arrays.copyOf(key, blockBytes);
        outer = new byte[blockBytes];
        for (int index = 0; index < blockBytes; index++) {
            outer[index] = (byte) (inner[index] ^ OUTER);
            inner[index] ^= INNER;
        }
    }

    /** Returns the pad that is hashed before the packet. */
    public byte[] inner() {
        return inner;
    }

    /** Returns the pad that is hashed before the inner digest. */
    public byte[] outer() {
        return outer;
    }

    /** Overwrites both pads with zeros, because the key can be derived from them. */
    public void wipe() {
        Arrays.fill(inner, (byte) 0);
        Arrays.fill(outer, (byte) 0);
    }
}
