package carousel.common.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and authenticates messages with AES-256-GCM. An encrypted message is a random nonce, the ciphertext and the
 * tag. The key is the HMAC-SHA256 of a label under a shared secret, so protocols with the same secret cannot accept each
 * other's messages. Thread-safe.
 */
public final class AesGcm {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    /** The number of bytes that encryption adds to a message. */
    public static final int OVERHEAD_BYTES = NONCE_BYTES + TAG_BYTES;

    private final SecretKeySpec key;
    private final SecureRandom nonces = new SecureRandom();

    /**
     * Derives the key.
     *
     * @param secret must not be empty
     * @param label names the protocol, and is part of its wire format
     */
    public AesGcm(byte[] secret, String label) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, mac.getAlgorithm()));
            key = new SecretKeySpec(mac.doFinal(label.getBytes(UTF_8)), "AES");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JVM does not provide HMAC-SHA256", e);
        }
    }

    /**
     * Encrypts a message.
     *
     * @param context data that is authenticated but not sent, such as the sender; may be empty
     */
    public byte[] encrypt(byte[] message, byte[] context) {
        byte[] nonce = new byte[NONCE_BYTES];
        nonces.nextBytes(nonce);
        byte[] encrypted = Arrays.copyOf(nonce, OVERHEAD_BYTES + message.length);
        try {
            cipher(Cipher.ENCRYPT_MODE, nonce, context).doFinal(message, 0, message.length, encrypted, NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JVM does not provide AES-GCM", e);
        }
        return encrypted;
    }

    /** Decrypts a message. Returns null unless it was encrypted with the same secret, label and context. */
    public byte @Nullable [] decrypt(byte[] encrypted, byte[] context) {
        if (encrypted.length < OVERHEAD_BYTES) {
            return null;
        }
        try {
            return cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(encrypted, NONCE_BYTES), context)
                    .doFinal(encrypted, NONCE_BYTES, encrypted.length - NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            return null;
        }
    }

    private Cipher cipher(int mode, byte[] nonce, byte[] context) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(context);
        return cipher;
    }
}
