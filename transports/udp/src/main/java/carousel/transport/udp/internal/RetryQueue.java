package carousel.transport.udp.internal;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Queues packets that the kernel rejected with ENOBUFS (the interface's queue is full), and retries them in order after
 * a short delay. libknet sleeps and retries indefinitely (knet-wire 6.2). Here the other links keep sending, and
 * packets that exceed the queue limit are dropped.
 */
final class RetryQueue {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private record Waiting(UdpLink link, ByteBuf content, int packetSizeBytes) {}

    private final DatagramSender sender;
    private final LoopTimer timer;
    private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
    private boolean isTimerRunning;
    private int bytes;

    RetryQueue(DatagramSender sender, EventLoop loop) {
        this.sender = sender;
        timer = loop.newTimer(this::retry);
    }

    /**
     * Queues the content and takes ownership of it. Returns false, without taking ownership, if the backlog is full.
     */
    boolean add(UdpLink link, ByteBuf content, int packetSizeBytes) {
        if (bytes + content.readableBytes() > SocketOptions.QUEUE_LIMIT_BYTES) {
            return false;
        }
        bytes += content.readableBytes();
        queue.add(new Waiting(link, content, packetSizeBytes));
        link.waitingChanged(1);
        if (!isTimerRunning) {
            isTimerRunning = true;
            timer.start(RETRY_NANOS);
        }
        return true;
    }

    /** Resubmits all queued packets. Packets that are rejected again return to the end of the queue. */
    void retry() {
        stopTimer();
        for (int count = queue.size(); count > 0; count--) {
            Waiting next = queue.remove();
            bytes -= next.content.readableBytes();
            next.link.waitingChanged(-1);
            if (next.link.isClosed()) {
                next.content.release();
            } else {
                sender.retry(next.link, next.content, next.packetSizeBytes);
            }
        }
        sender.flush();
    }

    void close() {
        stopTimer();
        for (Waiting waiting : queue) {
            waiting.content.release();
        }
        queue.clear();
    }

    /**
     * Cancels the retry timer if it is running. The check is needed because timers may be used only on the event loop,
     * and an endpoint that failed to bind may be closed on any thread.
     */
    private void stopTimer() {
        if (isTimerRunning) {
            isTimerRunning = false;
            timer.cancel();
        }
    }
}
