package carousel.crypto.jce.internal;

import carousel.crypto.packet.CbcCipher;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-CBC implemented with the JDK. The ciphers are initialised only once, because that costs more than encrypting a
 * short packet. {@code doFinal} resets them to their initialisation vector after each packet.
 */
final class JceCbcCipher implements CbcCipher {
    /** The minimum number of packets to interleave. With fewer, a CPU without vector AES instructions gains nothing. */
    private static final int MIN_INTERLEAVED_PACKETS = 16;

    private final InterleavedCbc interleaved;
    private final Cipher encryption;
    private final Cipher decryption;

    /**
     * Creates the ciphers.
     *
     * @param key the cluster key, whose first {@code aesKeyBytes} bytes are the AES key
     * @throws GeneralSecurityException if the runtime lacks the cipher
     */
    JceCbcCipher(byte[] key, int aesKeyBytes) throws GeneralSecurityException {
        SecretKeySpec aesKey = new SecretKeySpec(key, 0, aesKeyBytes, "AES");
        interleaved = new InterleavedCbc(aesKey);
        encryption = newCipher(Cipher.ENCRYPT_MODE, aesKey);
        decryption = newCipher(Cipher.DECRYPT_MODE, aesKey);
    }

    @Override
    public void encrypt(byte[] plaintext, byte[] ciphertext, int lengthBytes, int strideBytes, int packets) {
        try {
            if (packets >= MIN_INTERLEAVED_PACKETS) {
                interleaved.encrypt(plaintext, ciphertext, lengthBytes, strideBytes, packets);
                return;
            }
            for (int at = 0; at < packets * strideBytes; at += strideBytes) {
                encryption.doFinal(plaintext, at, lengthBytes, ciphertext, at);
            }
        } catch (GeneralSecurityException e) {
            throw cipherFailure(e);
        }
    }

    @Override
    public void decrypt(byte[] ciphertext, byte[] plaintext, int lengthBytes) {
        try {
            decryption.doFinal(ciphertext, 0, lengthBytes, plaintext, 0);
        } catch (GeneralSecurityException e) {
            throw cipherFailure(e);
        }
    }

    /** Erases the work buffer. The JDK's ciphers cannot be wiped and are left to the garbage collector. */
    @Override
    public void wipe() {
        interleaved.wipe();
    }

    private static IllegalStateException cipherFailure(GeneralSecurityException cause) {
        return new IllegalStateException("The JDK's AES cipher failed on valid input.", cause);
    }

    private static Cipher newCipher(int mode, SecretKeySpec key) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/CBC/NoPadding");
        cipher.init(mode, key, new IvParameterSpec(new byte[BLOCK_BYTES]));
        return cipher;
    }
}
