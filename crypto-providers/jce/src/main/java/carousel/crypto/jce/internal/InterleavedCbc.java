package carousel.crypto.jce.internal;

import static carousel.crypto.packet.CbcCipher.BLOCK_BYTES;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts several packets with AES-CBC in an interleaved order: the first block of each packet, then the second, and
 * so on. Within one packet, each block depends on the previous one, which leaves most of the CPU's AES units idle. ECB
 * mode serves only as the raw block cipher; this class does the CBC chaining.
 */
final class InterleavedCbc {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final Cipher cipher;

    /** The cipher's input and output, each with one block per packet. */
    private byte[] input = new byte[0];

    private byte[] output = new byte[0];

    InterleavedCbc(SecretKeySpec key) throws GeneralSecurityException {
        cipher = Cipher.getInstance("AES/ECB/NoPadding");
        cipher.init(Cipher.ENCRYPT_MODE, key);
    }

    /** Encrypts packets as specified by {@link carousel.crypto.packet.CbcCipher#encrypt}. */
    void encrypt(byte[] plaintext, byte[] ciphertext, int lengthBytes, int strideBytes, int packets)
            throws GeneralSecurityException {
        int rowBytes = packets * BLOCK_BYTES;
        if (input.length < rowBytes) {
            wipe();
            input = new byte[rowBytes];
            output = new byte[rowBytes];
        }
        Arrays.fill(output, (byte) 0); // The initialisation vectors are zero.
        for (int at = 0; at < lengthBytes; at += BLOCK_BYTES) {
            chain(plaintext, at, strideBytes, rowBytes);
            cipher.update(input, 0, rowBytes, output, 0);
            scatter(ciphertext, at, strideBytes, rowBytes);
        }
    }

    /** XORs the next plaintext block of each packet with that packet's previous ciphertext block. */
    private void chain(byte[] plaintext, int firstAt, int strideBytes, int rowBytes) {
        for (int column = 0, at = firstAt; column < rowBytes; column += BLOCK_BYTES, at += strideBytes) {
            LONGS.set(input, column, (long) LONGS.get(plaintext, at) ^ (long) LONGS.get(output, column));
            LONGS.set(input, column + 8, (long) LONGS.get(plaintext, at + 8) ^ (long) LONGS.get(output, column + 8));
        }
    }

    private void scatter(byte[] ciphertext, int firstAt, int strideBytes, int rowBytes) {
        for (int column = 0, at = firstAt; column < rowBytes; column += BLOCK_BYTES, at += strideBytes) {
            LONGS.set(ciphertext, at, (long) LONGS.get(output, column));
            LONGS.set(ciphertext, at + 8, (long) LONGS.get(output, column + 8));
        }
    }

    /** Erases the buffer from which plaintext could be recovered. */
    void wipe() {
        Arrays.fill(input, (byte) 0);
    }
}
