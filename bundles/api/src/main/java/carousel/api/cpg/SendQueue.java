package carousel.api.cpg;

import carousel.api.internal.SubsystemLog;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends messages in order without exceeding {@link CpgSession#MAX_PENDING_MESSAGES}. It is meant for messages that must
 * not be rejected, such as responses that another member is waiting for. The queue has no size limit.
 *
 * <p>All methods are thread-safe and do not block.
 */
public final class SendQueue {
    private static final Logger LOG = SubsystemLog.of("CPG");

    /** The maximum number of messages passed to the session at a time, which is enough to saturate the ring. */
    static final int MAX_IN_FLIGHT = 64;

    private final Function<ByteBuffer, ? extends CompletionStage<?>> multicast;

    // All guarded by this.
    private final Queue<ByteBuffer> queue = new ArrayDeque<>();
    private int inFlight;
    private boolean isSending;

    /**
     * Creates an empty queue.
     *
     * @param multicast sends one message, usually {@link CpgSession#multicast}. It must not block
     */
    public SendQueue(Function<ByteBuffer, ? extends CompletionStage<?>> multicast) {
        this.multicast = multicast;
    }

    /**
     * Queues a message. If it cannot be sent, for example because the session has ended, it is dropped and the reason is
     * logged at debug level.
     *
     * @param message not copied, so it must not be modified afterwards
     */
    public synchronized void send(ByteBuffer message) {
        queue.add(message);
        sendQueued();
    }

    private void sendQueued() {
        if (isSending) {
            return; // called again by a send that completed at once; recursion could overflow the stack
        }
        isSending = true;
        try {
            while (inFlight < MAX_IN_FLIGHT && !queue.isEmpty()) {
                CompletionStage<?> result = multicast.apply(queue.remove());
                inFlight++;
                result.whenComplete((done, failure) -> completed(failure));
            }
        } finally {
            isSending = false;
        }
    }

    private synchronized void completed(@Nullable Throwable failure) {
        if (failure != null) {
            LOG.debug("A queued group message was not sent: {}", failure.toString());
        }
        inFlight--;
        sendQueued();
    }
}
