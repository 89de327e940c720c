package carousel.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The frames of {@link ListExchange}: a 32-bit length and the content. If the cluster has a key, the content is a nonce
 * followed by AES-GCM ciphertext. Thread-safe.
 */
final class ListFrames {
    /** The time that a peer has to send a whole frame. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    private final byte @Nullable [] clusterKey;

    /** @param clusterKey null if the ring is unencrypted */
    ListFrames(byte @Nullable [] clusterKey) {
        this.clusterKey = clusterKey;
    }

    void write(Socket socket, byte[] content) throws IOException {
        byte[] body = content;
        if (clusterKey != null) {
            byte[] nonce = new byte[NONCE_BYTES];
            new SecureRandom().nextBytes(nonce);
            byte[] encrypted = crypt(Cipher.ENCRYPT_MODE, clusterKey, nonce, content, 0);
            body = ByteBuffer.allocate(NONCE_BYTES + encrypted.length)
                    .put(nonce)
                    .put(encrypted)
                    .array();
        }
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + body.length)
                        .putInt(body.length)
                        .put(body)
                        .array());
    }

    /**
     * Reads one frame and returns its content.
     *
     * @throws IOException if the frame is late, too long or not authentic
     */
    byte[] read(Socket socket, int maxContentBytes) throws IOException {
        long deadlineNanos = System.nanoTime() + TIMEOUT_NANOS;
        int overheadBytes = clusterKey == null ? 0 : NONCE_BYTES + TAG_BYTES;
        int length =
                ByteBuffer.wrap(readFully(socket, Integer.BYTES, deadlineNanos)).getInt();
        if (length < overheadBytes || length > maxContentBytes + overheadBytes) {
            throw new IOException("the frame has the invalid length " + length);
        }
        byte[] body = readFully(socket, length, deadlineNanos);
        return clusterKey == null ? body : crypt(Cipher.DECRYPT_MODE, clusterKey, body, body, NONCE_BYTES);
    }

    private static byte[] readFully(Socket socket, int length, long deadlineNanos) throws IOException {
        byte[] bytes = new byte[length];
        int filled = 0;
        while (filled < length) {
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            if (leftMillis <= 0) {
                throw new SocketTimeoutException("the frame is incomplete");
            }
            socket.setSoTimeout((int) leftMillis);
            int count = socket.getInputStream().read(bytes, filled, length - filled);
            if (count < 0) {
                throw new EOFException("the peer closed the connection");
            }
            filled += count;
        }
        return bytes;
    }

    /** Uses a key that is derived for this purpose alone. The nonce is the beginning of its array. */
    private static byte[] crypt(int mode, byte[] clusterKey, byte[] nonce, byte[] input, int offset)
            throws IOException {
        try {
            Mac derivation = Mac.getInstance("HmacSHA256");
            derivation.init(new SecretKeySpec(clusterKey, "HmacSHA256"));
            SecretKeySpec key = new SecretKeySpec(derivation.doFinal("carousel member list".getBytes(UTF_8)), "AES");
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce, 0, NONCE_BYTES));
            return cipher.doFinal(input, offset, input.length - offset);
        } catch (GeneralSecurityException e) {
            throw new IOException("the frame does not match the cluster key", e);
        }
    }
}
