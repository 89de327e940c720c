package carousel.crypto.bouncycastle.internal;

import carousel.crypto.packet.CbcCipher;
import java.util.Arrays;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.modes.CBCBlockCipher;
import org.bouncycastle.crypto.modes.CBCModeCipher;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/** AES-CBC implemented with Bouncy Castle. */
final class BouncyCastleCbcCipher implements CbcCipher {
    private final CBCModeCipher encryption = CBCBlockCipher.newInstance(AESEngine.newInstance());
    private final CBCModeCipher decryption = CBCBlockCipher.newInstance(AESEngine.newInstance());

    /**
     * Creates the ciphers.
     *
     * @param key the cluster key, whose first {@code aesKeyBytes} bytes are the AES key
     */
    BouncyCastleCbcCipher(byte[] key, int aesKeyBytes) {
        KeyParameter aesKey = new KeyParameter(key, 0, aesKeyBytes);
        ParametersWithIV parameters = new ParametersWithIV(aesKey, new byte[BLOCK_BYTES]);
        encryption.init(true, parameters);
        decryption.init(false, parameters);
        Arrays.fill(aesKey.getKey(), (byte) 0);
    }

    @Override
    public void encrypt(byte[] plaintext, byte[] ciphertext, int lengthBytes, int strideBytes, int packets) {
        for (int at = 0; at < packets * strideBytes; at += strideBytes) {
            encryption.reset();
            encryption.processBlocks(plaintext, at, lengthBytes / BLOCK_BYTES, ciphertext, at);
        }
    }

    @Override
    public void decrypt(byte[] ciphertext, byte[] plaintext, int lengthBytes) {
        decryption.processBlocks(ciphertext, 0, lengthBytes / BLOCK_BYTES, plaintext, 0);
    }

    /** Does nothing: Bouncy Castle's native code erases keys when it frees them, and its Java code cannot erase. */
    @Override
    public void wipe() {}
}
