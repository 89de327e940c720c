package carousel.loop.internal;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * A single Netty thread whose task queue never makes the consumer wait for a producer. In Netty's default queue, the
 * consumer spins while a producer has claimed a slot but not yet filled it. A real-time event loop that preempts that
 * producer would spin for most of a second, until the kernel throttles it.
 */
final class LoopGroup extends MultiThreadIoEventLoopGroup {
    LoopGroup(ThreadFactory threads, IoHandlerFactory handlers) {
        super(1, threads, handlers);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... unused) {
        return new SingleThreadIoEventLoop(this, executor, handlers) {
            @Override
            protected Queue<Runnable> newTaskQueue(int maxPendingTasks) {
                return new ConcurrentLinkedQueue<>();
            }
        };
    }
}
