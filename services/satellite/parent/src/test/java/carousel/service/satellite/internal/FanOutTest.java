package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.service.RequestHeader;
import carousel.api.totem.RingId;
import carousel.satellite.link.LinkChannel;
import carousel.service.satellite.internal.send.Outbox;
import carousel.service.satellite.internal.send.Pacer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Sends the ring's messages to 300 satellites, within the parent's turns and budget. */
class FanOutTest extends ConnectionFixture {
    private static final int COUNT = 300;

    private final Map<Integer, SatelliteConnection> connections = new HashMap<>();
    private final List<Integer> all = IntStream.range(0, COUNT).boxed().toList();
    private final List<EmbeddedChannel> wires = all.stream().map(this::connect).toList();
    private final FanOut fanOut = new FanOut(loop, connections, budget, _ -> false);

    private EmbeddedChannel connect(int id) {
        EmbeddedChannel own = new EmbeddedChannel();
        own.freezeTime();
        SatelliteConnection made = newConnection(id);
        made.opened(LinkChannel.of(own, new ChannelInboundHandlerAdapter(), 8 << 20, made));
        connections.put(id, made);
        return own;
    }

    private void deliver(List<Integer> satellites, String text) {
        fanOut.delivered(satellites, 1, StandardCharsets.UTF_8.encode(text));
    }

    private long reached() {
        return wires.stream().filter(own -> !own.outboundMessages().isEmpty()).count();
    }

    private static String letters(EmbeddedChannel own) {
        return sent(own).replaceAll("[^a-z]", "");
    }

    @Test
    void eachGetsItsOwnMessagesInOrder() {
        deliver(all, "a");
        deliver(all, "b");
        deliver(List.of(7), "c");
        deliver(all, "d");
        loop.run();
        loop.advanceMillis(30);
        all.forEach(id -> assertEquals(id == 7 ? "abcd" : "abd", letters(wires.get(id))));
        assertEquals(0, loop.runningTimers());
    }

    @Test
    void keepsTheOrderOfEachSatelliteAmongOverlappingRecipients() {
        Random random = new Random(1);
        List<List<Integer>> groups = List.of(List.of(1, 2), List.of(3, 4), List.of(2, 3), List.of(1), List.of(5));
        Map<Integer, String> expected = new HashMap<>();
        for (int i = 0; i < 500; i++) {
            List<Integer> satellites = groups.get(random.nextInt(groups.size()));
            String letter = Character.toString('a' + i % 26);
            deliver(satellites, letter);
            satellites.forEach(id -> expected.merge(id, letter, String::concat));
        }
        loop.advanceMillis(30);
        expected.forEach((id, text) -> assertEquals(text, letters(wires.get(id))));
    }

    /** Returns the number of bytes that the first of these satellites receives for 50 joins. */
    private int bytesOfJoins(List<Integer> satellites) {
        for (int node = 1; node <= 50; node++) {
            fanOut.delivered(
                    satellites, node, RequestHeader.message(CpgWireFormat.SERVICE_ID, CpgWireFormat.PROCJOIN, 168));
        }
        return bytesOfFirst(satellites);
    }

    /** Returns the number of bytes that the first of these satellites receives for 50 messages of 64 bytes. */
    private int bytesOfMessages(List<Integer> satellites) {
        for (int i = 0; i < 50; i++) {
            fanOut.delivered(
                    satellites,
                    1,
                    RequestHeader.message(CpgWireFormat.SERVICE_ID, 3, 184 + 64).putInt(152, 64));
        }
        return bytesOfFirst(satellites);
    }

    private int bytesOfFirst(List<Integer> satellites) {
        loop.advanceMillis(30);
        int bytes = wires.get(satellites.get(0)).outboundMessages().stream()
                .mapToInt(record -> ((ByteBuf) record).readableBytes())
                .sum();
        wires.forEach(EmbeddedChannel::releaseOutbound);
        return bytes;
    }

    @Test
    void sendsJoinsAsOneList() {
        assertEquals(6 + 50 * 10, bytesOfJoins(List.of(1, 2)));
    }

    @Test
    void shortMessagesShareTheirHeader() {
        assertEquals(193 + 50 * (2 + 64), bytesOfMessages(List.of(1, 2)));
    }

    @Test
    void steadyTrickleReachesAllInTurns() {
        deliver(all, "a");
        loop.run();
        assertEquals(48, reached());
        for (int millis = 0; millis < 25; millis++) {
            deliver(all, "b");
            loop.run();
            loop.advanceMillis(1);
        }
        assertEquals(COUNT, reached());
    }

    @Test
    void longMessageIsWrittenInTurnsOfALimitedSize() {
        String text = "a".repeat(10 * LinkChannel.RECORD_BYTES);
        deliver(all, text);
        loop.run();
        int records =
                wires.stream().mapToInt(own -> own.outboundMessages().size()).sum();
        assertTrue(records > 0 && records <= Pacer.MAX_RECORDS_PER_TURN, records + " records");
        loop.advanceMillis(1000);
        wires.forEach(own -> assertTrue(letters(own).endsWith(text)));
    }

    @Test
    void pausesSendersUntilTheParentHasCaughtUp() {
        deliver(List.of(7, 8), "a".repeat(2 * Outbox.LAG_BYTES + (1 << 20)));
        loop.run();
        assertEquals(List.of("congested true"), log);
        loop.advanceMillis(1000);
        assertEquals(List.of("congested true", "congested false"), log);
    }

    @Test
    void satelliteWithAFullSocketPausesNoSenderAndContinuesLater() {
        List<ChannelPromise> unfinished = new ArrayList<>();
        ChannelOutboundHandlerAdapter fullSocket = new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
                unfinished.add(promise);
                var _ = context.write(bytes);
            }
        };
        wires.get(7).pipeline().addFirst(fullSocket);
        deliver(List.of(7), "a");
        loop.advanceMillis(1000);
        String text = "b".repeat(2 * Outbox.LAG_BYTES);
        deliver(List.of(7), text);
        loop.advanceMillis(1000);
        assertEquals("a", letters(wires.get(7)));
        assertEquals(List.of(), log);

        wires.get(7).pipeline().remove(fullSocket);
        unfinished.get(0).setSuccess();
        loop.advanceMillis(1000);
        assertTrue(letters(wires.get(7)).endsWith(text));
    }

    /** Returns the bytes that the satellites' sockets have taken meanwhile. */
    private long deliverMebibytes(List<Integer> satellites, int count) {
        long sentBytes = 0;
        for (int i = 0; i < count; i++) {
            fanOut.delivered(satellites, 1, ByteBuffer.allocate(1 << 20));
            loop.advanceMillis(100);
            sentBytes += wires.stream().mapToLong(own -> sent(own).length()).sum();
        }
        return sentBytes;
    }

    private List<Integer> closed() {
        return all.stream().filter(id -> !wires.get(id).isOpen()).toList();
    }

    @Test
    void burstCountsOnceForAllItsReceivers() {
        wires.forEach(ConnectionFixture::fill);
        deliverMebibytes(all, 15);
        assertEquals(List.of(), closed());
        assertEquals(15, budget.usedBytes() >> 20);
        wires.forEach(EmbeddedChannel::finishAndReleaseAll);
        assertEquals(0, budget.usedBytes());
    }

    @Test
    void exceededBudgetCostsOnlyTheLargestBacklog() {
        List.of(7, 8).forEach(id -> fill(wires.get(id)));
        deliverMebibytes(List.of(8), 9);
        assertEquals(15, deliverMebibytes(List.of(7, 9), 15) >> 20);
        assertEquals(List.of(8), closed());
        assertEquals(5, deliverMebibytes(List.of(7, 9), 5) >> 20);
        assertEquals(List.of(7, 8), closed());
        assertEquals(0, budget.usedBytes());
    }

    @Test
    void referencesToShortMessagesCountToo() {
        wires.forEach(ConnectionFixture::fill);
        for (int i = 0; i < 10_000; i++) {
            deliver(all, "a");
            loop.advanceMillis(1);
            assertTrue(budget.usedBytes() <= budget.maxBytes());
        }
        assertFalse(closed().isEmpty());
    }

    @Test
    void closedConnectionPausesNoSender() {
        deliver(List.of(7), "a".repeat(3 * Outbox.LAG_BYTES + (1 << 20)));
        loop.run();
        assertEquals(List.of("congested true"), log);
        var _ = wires.get(7).close();
        assertEquals(List.of("congested true", "congested false", "failed: the connection was closed"), log);
    }

    @Test
    void nextConnectionGetsNothingThatWasForTheOneBefore() {
        deliver(List.of(7), "old");
        EmbeddedChannel next = connect(7);
        fanOut.ringChanging(List.of(7), List.of(), List.of(1), RingId.NONE);
        deliver(List.of(7), "new");
        loop.run();
        assertEquals("new", letters(next));
    }
}
