package carousel.itest.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * JUnit 5 tests that every transport must pass, run over loopback. Extend this class and pass the provider to the
 * constructor. The helper methods that wait time out after 30 seconds.
 *
 * <pre>{@code
 * class QuickTransportTest extends TransportContract {
 *     QuickTransportTest() {
 *         super(new QuickTransport());
 *     }
 * }
 * }</pre>
 */
public abstract class TransportContract {
    private static final long TIMEOUT_SECONDS = 30;

    /** The listener of the sending endpoint. */
    protected final PacketRecorder here = new PacketRecorder();

    /** The listener of the receiving endpoint. */
    protected final PacketRecorder there = new PacketRecorder();

    private final List<TransportEndpoint> opened = new ArrayList<>();
    private final TransportProvider provider;
    private final EventLoop loop;

    /**
     * Tests a transport on a plain event loop, which runs tasks and timers but serves no sockets.
     *
     * @param provider a provider that has not opened any endpoint yet
     */
    protected TransportContract(TransportProvider provider) {
        this(provider, new ExecutorEventLoop());
    }

    /** Tests a transport that needs a particular event loop. An {@link AutoCloseable} loop is closed after the test. */
    protected TransportContract(TransportProvider provider, EventLoop loop) {
        this.provider = provider;
        this.loop = loop;
    }

    @AfterEach
    void close() throws Exception {
        run(() -> {
            opened.forEach(TransportEndpoint::close);
            return null;
        });
        if (loop instanceof AutoCloseable thread) {
            thread.close();
        }
    }

    /** Runs a task on the event loop, waits for it and returns its result. */
    protected final <T> T run(Callable<T> task) throws Exception {
        CompletableFuture<T> result = new CompletableFuture<>();
        loop.execute(() -> {
            try {
                result.complete(task.call());
            } catch (Exception | AssertionError e) {
                result.completeExceptionally(e);
            }
        });
        try {
            return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /** Polls a condition on the event loop until it is true, and fails the test on timeout. */
    protected final void await(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!run(condition)) {
            assertTrue(System.nanoTime() - end < 0, "Timed out after " + TIMEOUT_SECONDS + " s waiting until " + what);
            Thread.onSpinWait();
        }
    }

    /** Opens an endpoint, which is closed after the test. */
    protected final TransportEndpoint open(InetSocketAddress local, PacketRecorder listener) throws Exception {
        TransportEndpoint endpoint = run(() -> provider.open(loop, local, TransportSettings.DEFAULT, listener));
        opened.add(endpoint);
        return endpoint;
    }

    private TransportEndpoint open(int lastByte, PacketRecorder listener) throws Exception {
        return open(new InetSocketAddress(loopback(lastByte), 0), listener);
    }

    private static InetAddress loopback(int lastByte) throws IOException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) lastByte});
    }

    /** Connects two endpoints in both directions. Returns the link from the first to the second once it is up. */
    protected final TransportLink connect(TransportEndpoint from, TransportEndpoint to) throws Exception {
        run(() -> to.connect(from.localAddress()));
        TransportLink link = run(() -> from.connect(to.localAddress()));
        await("a link is up", link::isConnected);
        return link;
    }

    /** Sends packets that are stored consecutively in one array. */
    protected final void send(TransportLink link, byte[] packets, int packetSizeBytes) throws Exception {
        run(() -> {
            link.send(ByteBuffer.allocateDirect(packets.length).put(packets).flip(), packetSizeBytes);
            return null;
        });
    }

    /** Waits for the next packet, and fails the test on timeout. */
    protected static PacketRecorder.Packet take(PacketRecorder listener) throws InterruptedException {
        PacketRecorder.Packet packet = listener.packets.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertNotNull(packet, "No packet arrived within " + TIMEOUT_SECONDS + " s");
        return packet;
    }

    /** Returns pseudorandom bytes, which are the same for the same seed. */
    protected static byte[] bytes(int length, long seed) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    /** The node uses the source address to find the link that a packet belongs to. */
    @Test
    void reportsSenderAddressAsSource() throws Exception {
        TransportEndpoint one = open(1, here);
        send(connect(one, open(2, there)), new byte[] {1, 2, 3}, 3);
        PacketRecorder.Packet packet = take(there);
        assertEquals(ByteBuffer.wrap(new byte[] {1, 2, 3}), packet.bytes());
        assertEquals(one.localAddress().getAddress(), packet.source().getAddress());
    }

    /** One send can carry several packets of equal size, the last possibly shorter. Each must arrive separately. */
    @Test
    void preservesPacketBoundariesInBatch() throws Exception {
        TransportLink link = connect(open(1, here), open(2, there));
        for (int size : new int[] {1, 1_000, 1_446, 16_000}) {
            byte[] frame = bytes(size * 9 + (size + 1) / 2, size);
            send(link, frame, size);
            for (int start = 0; start < frame.length; start += size) {
                int length = Math.min(size, frame.length - start);
                assertEquals(ByteBuffer.wrap(frame, start, length), take(there).bytes());
            }
        }
    }

    @Test
    void sendDoesNotChangePositionOrLimit() throws Exception {
        TransportLink link = connect(open(1, here), open(2, there));
        ByteBuffer packets = ByteBuffer.allocateDirect(100).position(10).limit(31);
        run(() -> {
            link.send(packets.asReadOnlyBuffer(), 20);
            link.send(packets, 20);
            return null;
        });
        assertEquals(10, packets.position());
        assertEquals(31, packets.limit());
        for (int length : new int[] {20, 1, 20, 1}) {
            assertEquals(length, take(there).bytes().remaining());
        }
        assertThrows(IllegalArgumentException.class, () -> send(link, new byte[1], 0));
    }

    @Test
    void listenerExceptionDoesNotAffectLaterPackets() throws Exception {
        TransportLink link = connect(open(1, here), open(2, there));
        there.throwsNext = true;
        send(link, new byte[] {0, 1, 2, 3}, 1);
        for (byte number = 0; number < 4; number++) {
            assertEquals(number, take(there).bytes().get(0));
        }
    }

    /** A closed address must be reusable, because the node reopens it when a transport bundle is replaced. */
    @Test
    void reopensClosedAddress() throws Exception {
        TransportEndpoint one = open(1, here);
        TransportEndpoint before = open(2, there);
        TransportLink link = connect(one, before);
        InetSocketAddress address = before.localAddress();
        run(() -> {
            before.close();
            return null;
        });
        TransportEndpoint[] again = {before};
        await("the address is free", () -> {
            try {
                again[0] = provider.open(loop, address, TransportSettings.DEFAULT, there);
                return true;
            } catch (IOException e) {
                return false; // The address may still be in use, so retry, as a node would.
            }
        });
        opened.add(again[0]);
        run(() -> again[0].connect(one.localAddress()));
        there.packets.clear();
        await("a packet arrives", () -> {
            link.send(ByteBuffer.allocateDirect(1).put((byte) 9).flip(), 1);
            return !there.packets.isEmpty();
        });
        assertEquals(9, take(there).bytes().get(0));
    }

    @Test
    void closedLinkSendsNothing() throws Exception {
        TransportEndpoint one = open(1, here);
        TransportEndpoint other = open(2, there);
        TransportLink closed = connect(one, other);
        run(() -> {
            closed.close();
            return null;
        });
        send(closed, new byte[] {1}, 1);
        send(connect(one, other), new byte[] {2}, 1);
        assertEquals(2, take(there).bytes().get(0));
    }

    /**
     * The local address may not be assigned yet. A transport that cannot wait for it must name the address in a
     * one-line error, and the node retries.
     */
    @Test
    void unassignedAddressOpensOrIsNamedInError() throws Exception {
        byte[] unassigned = {(byte) 203, 0, 113, 7};
        try {
            open(new InetSocketAddress(InetAddress.getByAddress(unassigned), 5405), here);
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            assertTrue(message.contains("203.0.113.7") && !message.contains("\n"), message);
        }
    }
}
