package carousel.blocks.internal.raft.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeerConnectionTest {
    private static final int WINDOW_BYTES = 32 << 10;

    /** One process, with the datagrams that it has sent and the messages that it has received. */
    private static final class Side {
        final List<ByteBuffer> inFlight = new ArrayList<>();
        final List<ByteBuffer> received = new ArrayList<>();
        final PeerConnection.Local local;
        PeerConnection connection;
        boolean isIntact = true;

        Side(long process, long peer) {
            local = new PeerConnection.Local(process, WINDOW_BYTES, new AtomicInteger()::incrementAndGet);
            connection = new PeerConnection(local, peer, inFlight::add);
        }

        void deliverTo(Side other, Random random, double loss) {
            Collections.shuffle(inFlight, random);
            for (ByteBuffer datagram : List.copyOf(inFlight)) {
                if (random.nextDouble() >= loss / 4) { // Otherwise it stays, and arrives again later.
                    inFlight.removeIf(datagram::equals);
                }
                if (random.nextDouble() >= loss) {
                    other.isIntact &= other.connection.received(datagram, other.received::add);
                }
            }
            other.connection.poll();
            other.connection.flush(1);
        }
    }

    private final Side first = new Side(1, 2);
    private final Side second = new Side(2, 1);

    private void exchange(Random random, double loss) {
        for (int round = 0; round == 0 || first.connection.needsPolling(); round++) {
            assertTrue(round < 10_000, "the stream makes progress");
            first.deliverTo(second, random, loss);
            second.deliverTo(first, random, loss);
        }
    }

    private static ByteBuffer message(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    @Test
    void deliversEachMessageOnceAndInOrder() {
        Random random = new Random(1);
        List<ByteBuffer> sent = new ArrayList<>();
        for (int round = 0; round < 60; round++) {
            for (int i = random.nextInt(5); i >= 0; i--) {
                sent.add(message(random, 1 + random.nextInt(1 << random.nextInt(18))));
                first.connection.send(sent.get(sent.size() - 1));
            }
            exchange(random, 0.1 * (round % 5));
            assertEquals(sent, second.received);
        }
        assertTrue(first.isIntact && second.isIntact);
    }

    @Test
    void sendsOneWindowAndThenOnlyProbesToASilentPeer() {
        first.connection.send(ByteBuffer.allocate(1 << 20));
        first.connection.flush(1);
        assertTrue(first.inFlight.stream().mapToInt(ByteBuffer::remaining).sum() < WINDOW_BYTES + 1000);
        first.inFlight.clear();
        for (int i = 0; i < 1000 / PeerConnection.POLL_MILLIS; i++) {
            first.connection.poll();
            first.connection.flush(1);
        }
        assertTrue(first.inFlight.stream().mapToInt(ByteBuffer::remaining).sum() < 10_000);
    }

    @Test
    void startsAgainAndReportsTheLossIfThePeerHasForgottenTheStream() {
        Random random = new Random(1);
        first.connection.send(message(random, 10));
        exchange(random, 0);
        second.connection = new PeerConnection(second.local, 1, second.inFlight::add);
        first.connection.send(message(random, 20));
        exchange(random, 0);
        assertFalse(first.isIntact);
        first.connection.send(message(random, 30));
        exchange(random, 0);
        assertEquals(
                List.of(10, 30),
                second.received.stream().map(ByteBuffer::remaining).toList());
    }

    @Test
    void ignoresDatagramsOfOtherProcessesAndSurvivesDamagedOnes() {
        Random random = new Random(1);
        Side stranger = new Side(3, 2);
        stranger.connection.sendOnce(message(random, 10));
        stranger.deliverTo(second, random, 0);
        assertEquals(List.of(), second.received);
        first.connection.send(message(random, 100));
        first.connection.flush(1);
        for (int i = 0; i < 20_000; i++) {
            ByteBuffer damaged = ByteBuffer.allocate(first.inFlight.get(0).remaining())
                    .put(first.inFlight.get(0).duplicate())
                    .flip();
            damaged.put(random.nextInt(64), (byte) random.nextInt());
            PeerConnection fresh = new PeerConnection(second.local, 1, receipt -> {});
            fresh.received(damaged, message -> assertTrue(message.hasRemaining()));
            fresh.flush(1);
        }
    }
}
