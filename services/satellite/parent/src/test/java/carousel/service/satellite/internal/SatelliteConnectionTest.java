package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapValue;
import carousel.api.cpg.CpgWireFormat;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupRelay;
import carousel.api.cpg.RelayListener;
import carousel.api.service.RequestHeader;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.satellite.link.Frame;
import carousel.satellite.link.FrameCodec;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.Result;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.send.Congestion;
import carousel.service.satellite.internal.send.Outbox;
import carousel.service.satellite.internal.send.Pacer;
import carousel.service.satellite.internal.send.SendBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** A parent's end, with a satellite that says what the test wants. */
class SatelliteConnectionTest {
    private static final int ID = 1001;

    /** What the ring and the parent were told. */
    private final List<String> log = new ArrayList<>();

    private boolean ringIsFull;
    private final ManualLoop loop = new ManualLoop();
    private final SendBudget budget = new SendBudget(16 << 20);
    private final Outbox.Shared shared = new Outbox.Shared(new Pacer(loop), new Congestion(new Relay()), budget);
    private final SatelliteConnection connection = newConnection(ID);
    private final EmbeddedChannel wire = new EmbeddedChannel();
    private final LinkChannel channel = LinkChannel.of(wire, new ChannelInboundHandlerAdapter(), 1000, connection);

    private final class Relay implements GroupRelay {
        @Override
        public void setListener(RelayListener carrier) {}

        @Override
        public void removeListener() {}

        @Override
        public void admit(int nodeId, List<ByteBuffer> joins) {
            if (joins.stream().anyMatch(join -> !join.hasRemaining())) {
                throw new CorosyncException(CorosyncStatus.MESSAGE_ERROR, "A message of a satellite is empty.");
            }
            log.add("admit " + nodeId + " with " + joins.size());
        }

        @Override
        public void resendState(int nodeId) {
            log.add("tell again");
        }

        @Override
        public boolean multicast(int nodeId, ByteBuffer message) {
            if (!message.hasRemaining()) {
                throw new CorosyncException(CorosyncStatus.MESSAGE_ERROR, "A message of a satellite is empty.");
            }
            if (!ringIsFull) {
                log.add("message " + message.get(message.position()));
            }
            return !ringIsFull;
        }

        @Override
        public void setCongested(boolean isCongested) {
            log.add("congested " + isCongested);
        }

        @Override
        public void routeDatagram(int nodeId, ByteBuffer datagram) {
            log.add("datagram from " + nodeId);
        }

        @Override
        public void handOver(int nodeId) {
            log.add("hand over " + nodeId);
        }

        @Override
        public void dismiss(int nodeId, Reason reason) {
            log.add("dismiss " + nodeId + " " + reason);
        }
    }

    private final class Parent implements SatelliteConnection.Owner {
        @Override
        public Frame.ParentHello hello(int satelliteId) {
            return new Frame.ParentHello(1, "cluster", 2, satelliteId, true, RingId.NONE, List.of(2));
        }

        @Override
        public SatelliteConnection.StandbyListener standbyListener() {
            return standby -> {};
        }

        @Override
        public void joined(SatelliteConnection joined) {
            log.add("joined");
        }

        @Override
        public SatelliteRequestHandler requestHandler(SatelliteConnection asking) {
            return new SatelliteRequestHandler(
                    new ManualLoop(),
                    new SatelliteRequestHandler.Services() {},
                    new SatelliteRights(asking.satellite(), false),
                    asking::send,
                    (id, key) -> {});
        }

        @Override
        public void lost(SatelliteConnection lost, boolean wasMember, String reason) {
            log.add((wasMember ? "lost: " : "failed: ") + reason);
        }
    }

    private SatelliteConnection newConnection(int id) {
        Satellite satellite = new Satellite(id, "edge", new InetSocketAddress(0), List.of());
        return new SatelliteConnection(satellite, new Relay(), shared, new Parent());
    }

    private void greet(int version, String cluster, int nodeId) {
        connection.opened(channel);
        connection.authenticated(channel);
        connection.received(channel, new Frame.SatelliteHello(version, cluster, nodeId, "edge"));
    }

    private void begin() {
        begin(Frame.VERSION);
    }

    private void begin(int version) {
        greet(version, "cluster", ID);
        connection.received(channel, message(0));
        connection.received(channel, new Frame.Ready());
        assertEquals(List.of("admit 1001 with 1", "joined"), log);
        log.clear();
    }

    private static Frame message(int... bytes) {
        ByteBuffer message = ByteBuffer.allocate(bytes.length);
        for (int value : bytes) {
            message.put((byte) value);
        }
        return new Frame.Multicast(message.flip());
    }

    /** All that went to the satellite, frames among each other. */
    private static String sent(EmbeddedChannel wire) {
        StringBuilder text = new StringBuilder();
        for (ByteBuf bytes = wire.readOutbound(); bytes != null; bytes = wire.readOutbound()) {
            text.append(bytes.toString(StandardCharsets.UTF_8));
            bytes.release();
        }
        return text.toString();
    }

    @Test
    void standbySendsHelloOnlyOnTakeover() {
        connection.standBy();
        connection.opened(channel);
        connection.authenticated(channel);
        assertFalse(sent(wire).contains("cluster"));
        connection.takeOver();
        loop.run();
        assertTrue(sent(wire).contains("cluster"));
        connection.received(channel, new Frame.SatelliteHello(Frame.VERSION, "cluster", ID, "edge"));
        connection.received(channel, new Frame.Ready());
        assertEquals(List.of("admit 1001 with 0", "joined"), log);
    }

    @Test
    void closedSocketIsNotReportedAsASlowReader() {
        begin();
        // A real socket is closed and unwritable for a moment before Netty notifies the handlers.
        wire.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        wire.unsafe().closeForcibly();
        connection.send(new Frame.Ping());
        loop.run();
        wire.pipeline().fireChannelInactive();
        assertEquals(List.of("dismiss 1001 NODEDOWN", "lost: the connection was closed"), log);
    }

    @Test
    void rejectsWrongSatelliteId() {
        greet(Frame.VERSION, "cluster", 7);
        assertTrue(sent(wire).contains("it is satellite 7, not 1001 (edge)"));
        assertEquals(List.of("failed: it is satellite 7, not 1001 (edge)"), log);
        assertFalse(wire.isOpen());
    }

    @Test
    void rejectsWrongCluster() {
        greet(Frame.VERSION, "other", ID);
        assertEquals(List.of("failed: it belongs to cluster \"other\", expected \"cluster\""), log);
    }

    @Test
    void rejectsOldVersion() {
        greet(1, "cluster", ID);
        assertEquals(List.of("failed: it uses protocol version 1, expected 2 or higher"), log);
    }

    @Test
    void disconnectsOnUnexpectedFrame() {
        connection.opened(channel);
        connection.authenticated(channel);
        connection.received(channel, new Frame.Ready());
        assertEquals(List.of("failed: it sent an unexpected frame during connection setup"), log);
    }

    @Test
    void disconnectsOnInvalidJoin() {
        greet(Frame.VERSION, "cluster", ID);
        connection.received(channel, message());
        connection.received(channel, new Frame.Ready());
        assertEquals(List.of("failed: A message of a satellite is empty."), log);
    }

    /** Meanwhile no more is read, so that the satellite's own senders slow down. */
    @Test
    void queuedMessagesKeepTheirOrder() {
        begin();
        ringIsFull = true;
        connection.received(channel, message(1));
        assertFalse(wire.config().isAutoRead());
        ringIsFull = false;
        connection.received(channel, message(2));
        assertEquals(List.of(), log, "the first goes first");
        connection.sendQueued();
        assertEquals(List.of("message 1", "message 2"), log);
        assertTrue(wire.config().isAutoRead());
    }

    @Test
    void messagesFromTheSatelliteAreABacklogUntilTheRingHasThem() {
        begin();
        ByteBuf frame = FrameCodec.encode(wire.alloc(), message(1, 2, 3));
        wire.writeInbound(frame.readRetainedSlice(6));
        assertTrue(connection.hasBacklog(), "a part of the message has arrived");
        ringIsFull = true;
        wire.writeInbound(frame);
        assertTrue(connection.hasBacklog(), "the message waits for the ring");
        ringIsFull = false;
        connection.sendQueued();
        assertEquals(List.of("message 1"), log);
        assertFalse(connection.hasBacklog());
    }

    @Test
    void datagramsOvertakeALimitedQueueOfRingMessages() {
        begin(Frame.DATAGRAM_VERSION);
        connection.received(channel, new Frame.Datagram(ByteBuffer.allocate(1)));
        ringIsFull = true;
        connection.received(channel, message(1));
        assertTrue(wire.config().isAutoRead());
        connection.received(channel, new Frame.Datagram(ByteBuffer.allocate(1)));
        assertEquals(List.of("datagram from 1001", "datagram from 1001"), log);

        connection.received(channel, message(new int[64 << 10]));
        assertFalse(wire.config().isAutoRead());
        ringIsFull = false;
        connection.sendQueued();
        ringIsFull = true;
        connection.received(channel, message(2));
        assertTrue(wire.config().isAutoRead());
    }

    @Test
    void sendsNoDatagramToAnOlderSatellite() {
        begin(Frame.VERSION);
        sent(wire);
        connection.sendDatagram(StandardCharsets.UTF_8.encode("hello"));
        assertEquals("", sent(wire));
    }

    @Test
    void dropsTheDatagramsOfASlowSatelliteWithoutDisconnectingIt() {
        begin(Frame.DATAGRAM_VERSION);
        connection.sendDatagram(StandardCharsets.UTF_8.encode("hello"));
        assertTrue(sent(wire).endsWith("hello"));

        wire.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        connection.sendDatagram(StandardCharsets.UTF_8.encode("hello"));
        assertEquals("", sent(wire));
        assertTrue(connection.isMember());
    }

    /** Makes a socket take one more write, which never completes. */
    private static void fill(EmbeddedChannel socket) {
        socket.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
                ((ByteBuf) bytes).release();
            }
        });
    }

    @Test
    void disconnectsSatelliteThatDoesNotReadResponses() {
        begin();
        fill(wire);
        for (int i = 0; i < 17; i++) {
            assertTrue(connection.isMember());
            connection.send(new Frame.Response(i, new Result.Value(new CmapValue.BinaryValue(new byte[1_000_000]))));
            loop.advanceMillis(1);
        }
        assertEquals("dismiss 1001 NODEDOWN", log.get(0));
        assertTrue(log.get(1).startsWith("lost: it is not receiving its messages fast enough; 16"), log::toString);
        assertEquals(0, budget.usedBytes());
    }

    @Test
    void appendsNothingToAFrameWhoseRestWasDiscarded() {
        begin();
        connection.send(new Frame.Response(1, new Result.Value(new CmapValue.BinaryValue(new byte[100_000]))));
        channel.flush(1);
        sent(wire);
        channel.discardQueued();
        channel.send(new Frame.Ping());
        connection.closeNow(Reason.LEAVE, "it is moving");
        assertEquals("", sent(wire));
    }

    @Test
    void replacesOversizedResponseWithError() {
        begin();
        connection.send(new Frame.Response(1, new Result.Value(new CmapValue.BinaryValue(new byte[2 << 20]))));
        loop.run();
        assertTrue(sent(wire).endsWith("too long for a satellite. Use a longer prefix."));
        assertTrue(connection.isMember());
    }

    @Test
    void satelliteThatSendsAMessageInAnotherNodesNameIsDisconnected() {
        begin();
        connection.received(channel, new Frame.Delivered(2, ByteBuffer.allocate(32)));
        assertEquals(
                List.of(
                        "dismiss 1001 NODEDOWN",
                        "lost: it sent a frame that only a parent may send, or repeated its greeting"),
                log);
    }

    @Test
    void oversizedJoinIsNotStored() {
        greet(Frame.VERSION, "cluster", ID);
        connection.received(channel, message(new int[1000]));
        assertEquals(List.of("failed: it sent an oversized request to join a process group"), log);
    }

    @Test
    void malformedMessageThatWaitedForTheRingEndsOnlyItsConnection() {
        begin();
        ringIsFull = true;
        connection.received(channel, message(1));
        connection.received(channel, message());
        ringIsFull = false;
        connection.sendQueued();
        assertEquals(List.of("message 1", "dismiss 1001 NODEDOWN", "lost: A message of a satellite is empty."), log);
    }

    /** Many satellites behind one {@link FanOut}. */
    @Nested
    final class Many {
        private static final int COUNT = 300;

        private final Map<Integer, SatelliteConnection> connections = new HashMap<>();
        private final List<Integer> all = IntStream.range(0, COUNT).boxed().toList();
        private final List<EmbeddedChannel> wires =
                all.stream().map(this::connect).toList();
        private final FanOut fanOut = new FanOut(loop, connections, budget);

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
            return wires.stream()
                    .filter(own -> !own.outboundMessages().isEmpty())
                    .count();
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

        private void greetWith(int id, int version) {
            LinkChannel link = wires.get(id).pipeline().get(LinkChannel.class);
            SatelliteConnection greeted = Objects.requireNonNull(connections.get(id));
            greeted.authenticated(link);
            greeted.received(link, new Frame.SatelliteHello(version, "cluster", id, "edge"));
            wires.get(id).releaseOutbound();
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
                        RequestHeader.message(CpgWireFormat.SERVICE_ID, 3, 184 + 64)
                                .putInt(152, 64));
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
        void sendsListsOfChangesOnlyIfAllReceiversKnowThem() {
            greetWith(1, Frame.CHANGES_VERSION);
            greetWith(2, Frame.CHANGES_VERSION);
            greetWith(3, Frame.DATAGRAM_VERSION);
            assertEquals(6 + 50 * 10, bytesOfJoins(List.of(1, 2)));
            assertEquals(50 * 177, bytesOfJoins(List.of(3, 1, 2)));
        }

        @Test
        void shortMessagesShareTheirHeaderOnlyIfAllReceiversKnowThat() {
            greetWith(1, Frame.MESSAGES_VERSION);
            greetWith(2, Frame.MESSAGES_VERSION);
            greetWith(3, Frame.SWITCH_VERSION);
            assertEquals(193 + 50 * (2 + 64), bytesOfMessages(List.of(1, 2)));
            assertEquals(50 * (193 + 64), bytesOfMessages(List.of(3, 1, 2)));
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
            int records = wires.stream()
                    .mapToInt(own -> own.outboundMessages().size())
                    .sum();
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
                    var unused = context.write(bytes);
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
            SatelliteConnection slow = Objects.requireNonNull(connections.get(7));
            assertTrue(slow.hasBacklog());

            wires.get(7).pipeline().remove(fullSocket);
            unfinished.get(0).setSuccess();
            loop.advanceMillis(1000);
            assertFalse(slow.hasBacklog());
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
            wires.forEach(SatelliteConnectionTest::fill);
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
            wires.forEach(SatelliteConnectionTest::fill);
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
            var unused = wires.get(7).close();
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

    @Test
    void abandonsSetupAfterTenPolls() {
        connection.opened(channel);
        for (int poll = 0; poll < 10; poll++) {
            assertFalse(connection.isOverdue());
        }
        assertTrue(connection.isOverdue());
    }
}
