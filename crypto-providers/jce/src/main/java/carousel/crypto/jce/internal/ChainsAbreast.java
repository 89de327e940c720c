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
 * Encrypts several packets in AES-CBC side by side: the first block of each, then the second of each, and so on. Within one chain a block has to wait
 * for the one before, which leaves most of a processor's units for AES idle. The mode ECB is only the bare cipher here; the chaining is done around it.
 */
final class ChainsAbreast {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final Cipher cipher;

    /** A block of each packet, on its way into the cipher and out of it. */
    private byte[] before = new byte[0];

    private byte[] after = new byte[0];

    ChainsAbreast(SecretKeySpec key) throws GeneralSecurityException {
        cipher = Cipher.getInstance("AES/ECB/NoPadding");
        cipher.init(Cipher.ENCRYPT_MODE, key);
    }

    /** See {@link carousel.crypto.packet.BlockChain#encrypt}. */
    void encrypt(byte[] clear, byte[] wire, int lengthBytes, int strideBytes, int packets)
            throws GeneralSecurityException {
        int rowBytes = packets * BLOCK_BYTES;
        if (before.length < rowBytes) {
            wipe();
            before = new byte[rowBytes];
            after = new byte[rowBytes];
        }
        Arrays.fill(after, (byte) 0); // the initialisation vectors
        for (int at = 0; at < lengthBytes; at += BLOCK_BYTES) {
            chain(clear, at, strideBytes, rowBytes);
            cipher.update(before, 0, rowBytes, after, 0);
            scatter(wire, at, strideBytes, rowBytes);
        }
    }

    /** Joins a clear block of each packet with the encrypted one before it. */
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

    /** Forgets what it has of clear blocks. */
    void wipe() {
        Arrays.fill(before, (byte) 0);
    }
}
