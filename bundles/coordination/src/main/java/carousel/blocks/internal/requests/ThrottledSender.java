package carousel.blocks.internal.requests;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.common.log.Futures;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages in order without overflowing the session's queue. A message is in flight until the ring delivers it
 * back to this member. {@link carousel.api.cpg.SendQueue} waits for the session's futures instead, and so stalls while
 * an application blocks the common pool. Thread-safe.
 *
 * <p>The cpg service cancels a fragmented message when the group changes. Such a message is sent again, and later
 * messages wait for it to keep the order.
 */
public final class ThrottledSender {
    /** Keeps a group that never stops changing from blocking all later messages. */
    public static final int MAX_ATTEMPTS = 1000;

    /** The size of the queue from which {@link #capacity} makes its callers wait. */
    public static final int MAX_QUEUED_BYTES = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ThrottledSender.class);
    private static final int MAX_IN_FLIGHT = 64;

    private final CpgSession session;

    // All guarded by this.
    private final Deque<Message> queue = new ArrayDeque<>();
    private long queuedBytes;
    private CompletableFuture<Void> capacity = CompletableFuture.completedFuture(null);
    private int inFlight;
    private boolean isSending;

    /** The fragmented message that the ring has not accepted yet. */
    private @Nullable Message fragmented;

    /** A message that was passed to {@link #send}. Its fields are guarded by the sender. */
    public final class Message {
        private final ByteBuffer bytes;
        private final Consumer<Throwable> onInterrupted;
        private int attempts;
        private boolean isCancelled;

        private Message(ByteBuffer bytes, Consumer<Throwable> onInterrupted) {
            this.bytes = bytes;
            this.onInterrupted = onInterrupted;
        }

        /** Makes no further attempt to send the message. */
        public void cancel() {
            synchronized (ThrottledSender.this) {
                isCancelled = true;
                if (queue.remove(this)) {
                    addQueuedBytes(-bytes.remaining());
                }
            }
        }
    }

    public ThrottledSender(CpgSession session) {
        this.session = session;
    }

    /** Returns whether the cpg service sends a message in fragments. */
    public static boolean isFragmented(ByteBuffer message) {
        return message.remaining() > Cpg.MAX_ATOMIC_MESSAGE_BYTES;
    }

    /** Queues a message. It can be lost only if this member leaves the group, unless it is fragmented. */
    public void send(ByteBuffer bytes) {
        send(bytes, failure -> {});
    }

    /**
     * Queues a message.
     *
     * @param onInterrupted receives the last failure if the group has changed during all {@link #MAX_ATTEMPTS}. It is
     *     called with this object's monitor held
     */
    public synchronized Message send(ByteBuffer bytes, Consumer<Throwable> onInterrupted) {
        Message message = new Message(bytes, onInterrupted);
        queue.add(message);
        addQueuedBytes(bytes.remaining());
        sendQueued();
        return message;
    }

    /** Returns a future that completes when the queue is short enough. Its dependent actions must not block. */
    public synchronized CompletableFuture<Void> capacity() {
        return capacity;
    }

    /** Reports that the ring has delivered one of this member's messages. */
    public synchronized void delivered(ByteBuffer message) {
        // The session's future reports this too, but late if the common pool is blocked. If the future came first, the
        // field may already belong to the next message, which is then in flight as well.
        if (isFragmented(message) && inFlight <= 1) {
            fragmented = null;
        }
        inFlight = Math.max(0, inFlight - 1);
        sendQueued();
    }

    /** Reports that the node has stopped, so the messages in flight are lost. */
    public synchronized void forgetInFlight() {
        inFlight = 0;
        sendQueued();
    }

    private void addQueuedBytes(int bytes) {
        queuedBytes += bytes;
        if (queuedBytes < MAX_QUEUED_BYTES) {
            capacity.complete(null);
        } else if (capacity.isDone()) {
            capacity = new CompletableFuture<>();
        }
    }

    private void sendQueued() {
        if (isSending) {
            return; // A send failed immediately. Recursion could overflow the stack.
        }
        isSending = true;
        try {
            while (inFlight < MAX_IN_FLIGHT && fragmented == null && !queue.isEmpty()) {
                Message message = queue.remove();
                addQueuedBytes(-message.bytes.remaining());
                inFlight++;
                message.attempts++;
                fragmented = isFragmented(message.bytes) ? message : null;
                Futures.whenDone(
                        session.multicast(message.bytes.duplicate()),
                        LOG,
                        "Sending a message",
                        (sent, failure) -> completed(message, failure));
            }
        } finally {
            isSending = false;
        }
    }

    private synchronized void completed(Message message, @Nullable Throwable failure) {
        if (failure != null) {
            inFlight = Math.max(0, inFlight - 1);
            failed(message, Futures.cause(failure));
        }
        if (message.equals(fragmented)) {
            fragmented = null;
        }
        sendQueued();
    }

    private void failed(Message message, Throwable failure) {
        boolean isInterrupted =
                failure instanceof CorosyncException known && known.status() == CorosyncStatus.INTERRUPT;
        if (!isInterrupted || message.isCancelled) {
            LOG.debug("A message to the group {} was not sent: {}", session.group(), failure.toString());
        } else if (message.attempts < MAX_ATTEMPTS) {
            queue.addFirst(message);
            addQueuedBytes(message.bytes.remaining());
        } else {
            message.onInterrupted.accept(failure);
        }
    }
}
