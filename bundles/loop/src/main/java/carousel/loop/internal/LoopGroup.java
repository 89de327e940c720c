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
 * One thread of Netty, whose tasks wait in a queue without locks. In Netty's own the reader spins while a writer is between taking a place and
 * filling it. A loop in real time that has taken the processor from that writer would spin until the kernel steps in, for most of a second.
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
