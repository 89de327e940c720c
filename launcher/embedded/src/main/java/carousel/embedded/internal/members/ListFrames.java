package carousel.embedded.internal.members;

import carousel.common.crypto.AesGcm;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The frames of {@link ListExchange}: a 32-bit length and the content. If the cluster has a key, the content is a nonce
 * followed by AES-GCM ciphertext. Thread-safe.
 */
public final class ListFrames {
    /** The time that a peer has to send a whole frame. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final byte[] NO_CONTEXT = {};

    private final @Nullable AesGcm cipher;

    /** @param clusterKey null if the ring is unencrypted */
    public ListFrames(byte @Nullable [] clusterKey) {
        cipher = clusterKey == null ? null : new AesGcm(clusterKey, "carousel member list");
    }

    void write(Socket socket, byte[] content) throws IOException {
        byte[] body = cipher == null ? content : cipher.encrypt(content, NO_CONTEXT);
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
        int overheadBytes = cipher == null ? 0 : AesGcm.OVERHEAD_BYTES;
        int length =
                ByteBuffer.wrap(readFully(socket, Integer.BYTES, deadlineNanos)).getInt();
        if (length < overheadBytes || length > maxContentBytes + overheadBytes) {
            throw new IOException("the frame has the invalid length " + length);
        }
        byte[] body = readFully(socket, length, deadlineNanos);
        byte[] content = cipher == null ? body : cipher.decrypt(body, NO_CONTEXT);
        if (content == null) {
            throw new IOException("the frame does not match the cluster key");
        }
        return content;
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
}
