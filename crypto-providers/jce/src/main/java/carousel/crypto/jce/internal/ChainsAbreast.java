package carousel.crypto.jce.internal;

import static carousel.crypto.packet.BlockChain.BLOCK_BYTES;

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
final class ChainsAbreast {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final Cipher cipher;

    /** The cipher's input and output, each with one block per packet. */
    private byte[] before = new byte[0];

    private byte[] after = new byte[0];

    ChainsAbreast(SecretKeySpec key) throws GeneralSecurityException {
        cipher = Cipher.getInstance("AES/ECB/NoPadding");
        cipher.init(Cipher.ENCRYPT_MODE, key);
    }

    /** Encrypts packets as specified by {@link carousel.crypto.packet.BlockChain#encrypt}. */
    void encrypt(byte[] clear, byte[] wire, int lengthBytes, int strideBytes, int packets)
            throws GeneralSecurityException {
        int rowBytes = packets * BLOCK_BYTES;
        if (before.length < rowBytes) {
            wipe();
            before = new byte[rowBytes];
            after = new byte[rowBytes];
        }
        Arrays.fill(after, (byte) 0); // The initialisation vectors are zero.
        for (int at = 0; at < lengthBytes; at += BLOCK_BYTES) {
            chain(clear, at, strideBytes, rowBytes);
            cipher.update(before, 0, rowBytes, after, 0);
            scatter(wire, at, strideBytes, rowBytes);
        }
    }

    /** XORs the next plaintext block of each packet with that packet's previous ciphertext block. */
    private void chain(byte[] clear, int firstAt, int strideBytes, int rowBytes) {
        for (int column = 0, at = firstAt; column < rowBytes; column += BLOCK_BYTES, at += strideBytes) {
            LONGS.set(before, column, (long) LONGS.get(clear, at) ^ (long) LONGS.get(after, column));
            LONGS.set(before, column + 8, (long) LONGS.get(clear, at + 8) ^ (long) LONGS.get(after, column + 8));
        }
    }

    private void scatter(byte[] wire, int firstAt, int strideBytes, int rowBytes) {
        for (int column = 0, at = firstAt; column < rowBytes; column += BLOCK_BYTES, at += strideBytes) {
            LONGS.set(wire, at, (long) LONGS.get(after, column));
            LONGS.set(wire, at + 8, (long) LONGS.get(after, column + 8));
        }
    }

    /** Erases the buffer from which plaintext could be recovered. */
    void wipe() {
        Arrays.fill(before, (byte) 0);
    }
}
