package carousel.api.crypto;

import java.util.Arrays;

/** The model, algorithms and key with which knet protects packets (knet-wire 2.6). Immutable. */
public final class CryptoSettings {
    /** The minimum length of a key. */
    public static final int MIN_KEY_BYTES = 128;

    /** The maximum length of a key. */
    public static final int MAX_KEY_BYTES = 4096;

    private final String model;
    private final String cipher;
    private final String hash;
    private final byte[] key;

    /**
     * Creates the settings.
     *
     * @param model {@code nss}, {@code openssl} or {@code gcrypt}
     * @param cipher {@code none}, {@code aes128}, {@code aes192} or {@code aes256}
     * @param hash {@code md5}, {@code sha1}, {@code sha256}, {@code sha384} or {@code sha512}; every cipher needs a
     *     hash
     * @param key 128 to 4096 bytes, which are copied. The first 16, 24 or 32 bytes are the AES key, and the whole array
     *     is the HMAC key
     * @throws IllegalArgumentException if the key is too short or too long
     */
    public CryptoSettings(String model, String cipher, String hash, byte[] key) {
        if (key.length < MIN_KEY_BYTES || key.length > MAX_KEY_BYTES) {
            throw new IllegalArgumentException("The private key has " + key.length + " bytes, expected " + MIN_KEY_BYTES
                    + " to " + MAX_KEY_BYTES + ".");
        }
        this.model = model;
        this.cipher = cipher;
        this.hash = hash;
        this.key = key.clone();
    }

    /** Returns the name of the crypto model. */
    public String model() {
        return model;
    }

    /** Returns the name of the cipher. */
    public String cipher() {
        return cipher;
    }

    /** Returns the name of the hash. */
    public String hash() {
        return hash;
    }

    /** Returns a copy of the key. */
    public byte[] key() {
        return key.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CryptoSettings that
                && model.equals(that.model)
                && cipher.equals(that.cipher)
                && hash.equals(that.hash)
                && Arrays.equals(key, that.key);
    }

    @Override
    public int hashCode() {
        return model.hashCode() * 31 + cipher.hashCode() * 17 + hash.hashCode();
    }

    /** Returns the model, cipher and hash. Never includes the key. */
    @Override
    public String toString() {
        return model + " " + cipher + "/" + hash;
    }
}
