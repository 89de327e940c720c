package carousel.loop.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.nio.NioIoOps;
import io.netty.channel.nio.NioSelectableChannelIoHandle;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class NodeEventLoopTest {
    @Test
    void tasksRunInOrderOnTheOneNamedThread() throws Exception {
        try (NodeEventLoop loop = new NodeEventLoop()) {
            List<Integer> order = new ArrayList<>();
            CompletableFuture<Thread> thread = new CompletableFuture<>();
            for (int number = 0; number < 1000; number++) {
                int it = number;
                loop.execute(() -> order.add(it));
            }
            loop.execute(() -> thread.complete(Thread.currentThread()));
            assertEquals("carousel-loop", thread.get(5, TimeUnit.SECONDS).getName());
            assertEquals(IntStream.range(0, 1000).boxed().toList(), order);
            assertFalse(loop.inEventLoop());
            CompletableFuture<Boolean> inside = new CompletableFuture<>();
            loop.execute(() -> inside.complete(loop.inEventLoop()));
            assertTrue(inside.get(5, TimeUnit.SECONDS));
        }
    }

    /** Netty shields the loop from exceptions of channels and tasks, but not from this one. */
    private static final class FailingHandle extends NioSelectableChannelIoHandle<Pipe.SourceChannel> {
        FailingHandle(Pipe.SourceChannel channel) {
            super(channel);
        }

        @Override
        protected void handle(Pipe.SourceChannel channel, SelectionKey key) {
            throw new InternalError("on purpose");
        }

        @Override
        public void close() throws IOException {
            selectableChannel().close();
        }
    }

    @Test
    void exitsWithStatus15IfLoopDies() throws Exception {
        CompletableFuture<Integer> status = new CompletableFuture<>();
        Pipe pipe = Pipe.open();
        try (NodeEventLoop loop = NodeEventLoop.onNio(status::complete, System::nanoTime)) {
            IoEventLoop netty = assertInstanceOf(IoEventLoop.class, loop.netty());
            pipe.source().configureBlocking(false);
            IoRegistration registration =
                    netty.register(new FailingHandle(pipe.source())).get(5, TimeUnit.SECONDS);
            registration.submit(NioIoOps.READ);
            pipe.sink().write(ByteBuffer.allocate(1));
            assertEquals(15, status.get(5, TimeUnit.SECONDS));
        }
    }

    @Test
    void exitsIfAFullHeapEndsATaskButNotIfAThreadIsDenied() throws Exception {
        CompletableFuture<Integer> status = new CompletableFuture<>();
        try (NodeEventLoop loop = NodeEventLoop.onNio(status::complete, System::nanoTime)) {
            loop.execute(() -> {
                throw new OutOfMemoryError("unable to create native thread");
            });
            assertFalse(CompletableFuture.supplyAsync(status::isDone, loop).get());
            loop.execute(() -> loop.newTimer(() -> {
                        throw new OutOfMemoryError("Java heap space");
                    })
                    .start(0));
            assertEquals(15, status.get());
        }
    }

    @Test
    void closeDoesNotExitProcess() throws Exception {
        CompletableFuture<Integer> status = new CompletableFuture<>();
        NodeEventLoop loop = NodeEventLoop.onNio(status::complete, System::nanoTime);
        loop.close();
        assertTrue(loop.netty().awaitTermination(20, TimeUnit.SECONDS));
        GlobalEventExecutor.INSTANCE.submit(() -> {}).get(5, TimeUnit.SECONDS); // it tells of ends
        assertFalse(status.isDone());
    }

    /** Simulates a stuck task, with a manual clock. */
    @Test
    void isNotAliveIfStuckOrTerminated() throws Exception {
        AtomicLong ownNanos = new AtomicLong();
        CountDownLatch turn = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(1);
        NodeEventLoop loop = NodeEventLoop.onNio(null, ownNanos::get);
        loop.execute(() -> assertDoesNotThrow(() -> turn.await()));
        loop.execute(done::countDown);
        for (int poll = 0; poll < 100; poll++) {
            assertTrue(loop.isAlive(), "nothing is known against it");
        }
        ownNanos.set(LoopLivenessProbe.TIMEOUT_NANOS);
        assertFalse(loop.isAlive());
        assertFalse(loop.await(done));
        CompletableFuture<Void> caughtUp = CompletableFuture.runAsync(() -> {}, loop);
        turn.countDown();
        caughtUp.get(60, TimeUnit.SECONDS);
        assertTrue(loop.await(done));
        assertTrue(loop.isAlive());
        loop.close();
        assertFalse(loop.isAlive());
        assertFalse(loop.await(new CountDownLatch(1)));
    }

    @Test
    void survivesTaskThatThrows() throws Exception {
        try (NodeEventLoop loop = new NodeEventLoop()) {
            CompletableFuture<Thread> before = new CompletableFuture<>();
            CompletableFuture<Thread> after = new CompletableFuture<>();
            loop.execute(() -> before.complete(Thread.currentThread()));
            loop.execute(() -> {
                throw new IllegalStateException("on purpose");
            });
            loop.execute(() -> {
                throw new AssertionError("on purpose");
            });
            loop.execute(() -> after.complete(Thread.currentThread()));
            assertSame(before.get(5, TimeUnit.SECONDS), after.get(5, TimeUnit.SECONDS));
        }
    }

    @Test
    void closeStopsThreadAndRejectsTasks() throws Exception {
        NodeEventLoop loop = new NodeEventLoop();
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        loop.execute(() -> thread.complete(Thread.currentThread()));
        Thread ended = thread.get(5, TimeUnit.SECONDS);
        loop.close();
        ended.join(5_000);
        assertFalse(ended.isAlive());
        assertThrows(RejectedExecutionException.class, () -> loop.execute(() -> {}));
    }

    @Test
    void closingOnTheLoopItselfDoesNotWait() throws Exception {
        NodeEventLoop loop = new NodeEventLoop();
        CompletableFuture<Thread> closed = new CompletableFuture<>();
        loop.execute(() -> {
            loop.close();
            closed.complete(Thread.currentThread());
        });
        Thread thread = closed.get(5, TimeUnit.SECONDS);
        thread.join(5_000);
        assertFalse(thread.isAlive());
    }

    @Test
    void createsChannelsThatMatchLoop() throws Exception {
        try (NodeEventLoop loop = new NodeEventLoop();
                NodeEventLoop nio = NodeEventLoop.onNio()) {
            DatagramChannel channel = loop.newDatagramChannel(SocketProtocolFamily.INET);
            DatagramChannel nioChannel = nio.newDatagramChannel(SocketProtocolFamily.INET);
            assertEquals(Epoll.isAvailable(), channel instanceof EpollDatagramChannel);
            assertInstanceOf(NioDatagramChannel.class, nioChannel);
            assertTrue(loop.netty().register(channel).await().isSuccess());
            assertTrue(nio.netty().register(nioChannel).await().isSuccess());
        }
    }
}
