package carousel.shell.internal.server;

import carousel.text.ShellFrame;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Writes frames on a dedicated thread. Interrupting a thread that is writing to a channel closes the channel, and
 * command threads are interrupted routinely. A full queue blocks the command that fills it.
 */
final class FrameWriter implements Runnable {
    private static final int MAX_QUEUED_FRAMES = 64;
    private static final int MAX_OUTPUT_BYTES = 32 * 1024;

    /** A sentinel that stops the writer thread. No real frame is empty. */
    private static final ByteBuffer END = ByteBuffer.allocate(0);

    private final WritableByteChannel channel;
    private final BlockingQueue<ByteBuffer> frames = new ArrayBlockingQueue<>(MAX_QUEUED_FRAMES);
    private volatile boolean open = true;

    FrameWriter(WritableByteChannel channel) {
        this.channel = channel;
    }

    /** Queues a frame, blocking while the queue is full. Does nothing after {@link #stop}. */
    void send(char type, byte[] content, int offset, int length) throws InterruptedException {
        ByteBuffer frame = new ShellFrame(type, ByteBuffer.wrap(content, offset, length)).encode();
        while (open && !frames.offer(frame, 100, TimeUnit.MILLISECONDS)) {
            // The client is slow. Keep waiting unless it disconnects.
        }
    }

    /** Queues a frame of UTF-8 text, truncated to the maximum content length. */
    void send(char type, String text) throws InterruptedException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        send(type, content, 0, Math.min(content.length, ShellFrame.MAX_PAYLOAD_BYTES));
    }

    void sendStatus(int status) throws InterruptedException {
        byte[] content = ByteBuffer.allocate(Integer.BYTES).putInt(status).array();
        send(ShellFrame.STATUS, content, 0, content.length);
    }

    /** Writes queued frames until {@link #stop} is called or the client disconnects. */
    @Override
    public void run() {
        try {
            while (true) {
                ByteBuffer frame = frames.take();
                if (!frame.hasRemaining()) {
                    return;
                }
                while (frame.hasRemaining()) {
                    channel.write(frame);
                }
            }
        } catch (IOException e) {
            // The client has disconnected. The reading thread also notices this and closes the connection.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            open = false;
        }
    }

    /**
     * Stops the writer after the queued frames. Discards them if the queue is full because the client is not reading.
     */
    void stop() {
        if (open && !frames.offer(END)) {
            open = false;
            frames.clear();
            // This fails if a command has refilled the queue. The writer thread then stops when the channel is closed.
            frames.offer(END);
        }
    }

    /** Returns a stream that sends its bytes as frames of this type. */
    FrameStream stream(char type) {
        return new FrameStream(type);
    }

    /** Sends its bytes as frames. Writes fail after the stream is closed. */
    final class FrameStream extends OutputStream {
        private final char type;
        private volatile boolean closed;

        FrameStream(char type) {
            this.type = type;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (!open || closed) {
                throw new IOException("the shell session is closed");
            }
            try {
                for (int sent = 0; sent < length; ) {
                    int part = Math.min(MAX_OUTPUT_BYTES, length - sent);
                    // Do not split a UTF-8 sequence, which has at most three continuation bytes.
                    while (part > MAX_OUTPUT_BYTES - 3
                            && sent + part < length
                            && (bytes[offset + sent + part] & 0xC0) == 0x80) {
                        part--;
                    }
                    send(type, bytes, offset + sent, part);
                    sent += part;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }

        @Override
        public void close() {
            closed = true;
        }

        boolean isClosed() {
            return closed;
        }
    }
}
