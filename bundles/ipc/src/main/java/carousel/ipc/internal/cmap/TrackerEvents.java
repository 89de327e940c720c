package carousel.ipc.internal.cmap;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapValue;
import carousel.api.ipc.IpcClient;
import carousel.api.loop.EventLoop;
import carousel.ipc.internal.message.ClientQuota;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the events of all connections' trackers to the event loop, in order. One change can have thousands of
 * recipients, so a turn sends only some events, and the writes of C clients wait while many are queued. Thread-safe.
 */
final class TrackerEvents {
    static final int EVENTS_PER_TURN = 256;

    /** The events that a connection may always have queued. It is enough for a change of the largest value. */
    private static final int ALLOWANCE_BYTES = 64 << 10;

    private static final int OVERHEAD_BYTES = 128;

    private record Queued(Recipient recipient, long clientHandle, CmapEvent event, long bytes) {}

    private final ClientQuota quota;

    // Guarded by this.
    private final Queue<Queued> events = new ArrayDeque<>();
    private boolean isScheduled;

    /** Each connection has at most one. Event loop only. */
    private final Queue<Runnable> waitingWrites = new ArrayDeque<>();

    TrackerEvents(long heapBytes) {
        quota = new ClientQuota(
                "bytes of queued cmap events",
                ALLOWANCE_BYTES,
                heapBytes / 8,
                "The process is disconnected. Make it track fewer keys");
    }

    Recipient recipient(IpcClient client) {
        return new Recipient(client);
    }

    /** One connection. It is closed if an event does not fit, because it must not miss a change unnoticed. */
    final class Recipient {
        private final IpcClient client;
        private final ClientQuota.Account account;
        private volatile boolean hasOverflowed;

        private Recipient(IpcClient client) {
            this.client = client;
            account = quota.open(client);
        }

        /** Queues an event for one of the connection's trackers. Does not block. */
        void add(long clientHandle, CmapEvent event) {
            if (hasOverflowed) {
                return;
            }
            int bytes = OVERHEAD_BYTES + sizeBytes(event.newValue()) + sizeBytes(event.oldValue());
            if (!account.tryTake(bytes)) {
                hasOverflowed = true;
                client.loop().tryExecute(client::close);
            } else if (enqueue(new Queued(this, clientHandle, event, bytes))) {
                client.loop().tryExecute(() -> sendSome(client.loop()));
            }
        }
    }

    private static int sizeBytes(@Nullable CmapValue value) {
        return value == null ? 0 : ValueBytes.of(value).length;
    }

    /** Returns whether the caller must schedule a turn. */
    private synchronized boolean enqueue(Queued event) {
        events.add(event);
        boolean wasScheduled = isScheduled;
        isScheduled = true;
        return !wasScheduled;
    }

    /** Starts a write now, or after the queue has become short. Call it on the event loop. */
    CompletableFuture<Void> write(Supplier<CompletableFuture<Void>> write) {
        if (waitingWrites.isEmpty() && isShort()) {
            return write.get();
        }
        CompletableFuture<Void> turn = new CompletableFuture<>();
        waitingWrites.add(() -> turn.complete(null));
        return turn.thenCompose(_ -> write.get());
    }

    private synchronized boolean isShort() {
        return events.size() < EVENTS_PER_TURN;
    }

    private synchronized @Nullable Queued poll() {
        return events.poll();
    }

    private synchronized boolean needsAnotherTurn() {
        isScheduled = !events.isEmpty() || !waitingWrites.isEmpty();
        return isScheduled;
    }

    private void sendSome(EventLoop loop) {
        try {
            for (int i = 0; i < EVENTS_PER_TURN; i++) {
                Queued next = poll();
                if (next == null) {
                    break;
                }
                send(next);
            }
            for (int i = 0; i < EVENTS_PER_TURN && !waitingWrites.isEmpty() && isShort(); i++) {
                waitingWrites.remove().run();
            }
        } finally {
            if (needsAnotherTurn()) {
                loop.newTimer(() -> sendSome(loop)).start(0); // Unlike a task, a timer lets packets in first.
            }
        }
    }

    private static void send(Queued queued) {
        Recipient recipient = queued.recipient();
        recipient.account.release(queued.bytes());
        if (recipient.client.isOpen()) {
            recipient.client.send(CmapResponses.changed(queued.clientHandle(), queued.event()));
        }
    }
}
