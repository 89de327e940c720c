package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.cpg.GroupChange.Reason;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.Result;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A parent's end, with a satellite that says what the test wants. */
class SatelliteConnectionTest extends ConnectionFixture {
    private static final int ID = 1001;

    private final SatelliteConnection connection = newConnection(ID);
    private final EmbeddedChannel wire = new EmbeddedChannel();
    private final LinkChannel channel = LinkChannel.of(wire, new ChannelInboundHandlerAdapter(), 1000, connection);

    private void greet(int version, String cluster, int nodeId) {
        connection.opened(channel);
        connection.authenticated(channel);
        connection.received(channel, new Frame.SatelliteHello(version, cluster, nodeId, "edge", ""));
    }

    private void begin() {
        greet(Frame.SATELLITE_VERSION, "cluster", ID);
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

    @Test
    void standbySendsHelloOnlyOnTakeover() {
        connection.standBy();
        connection.opened(channel);
        connection.authenticated(channel);
        assertFalse(sent(wire).contains("cluster"));
        connection.takeOver();
        loop.run();
        assertTrue(sent(wire).contains("cluster"));
        connection.received(channel, new Frame.SatelliteHello(Frame.SATELLITE_VERSION, "cluster", ID, "edge", ""));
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
        greet(Frame.SATELLITE_VERSION, "cluster", 7);
        assertTrue(sent(wire).contains("it is satellite 7, not 1001 (edge)"));
        assertEquals(List.of("failed: it is satellite 7, not 1001 (edge)"), log);
        assertFalse(wire.isOpen());
    }

    @Test
    void rejectsWrongCluster() {
        greet(Frame.SATELLITE_VERSION, "other", ID);
        assertEquals(List.of("failed: it belongs to cluster \"other\", expected \"cluster\""), log);
    }

    @Test
    void rejectsOldVersion() {
        greet(5, "cluster", ID);
        assertEquals(List.of("failed: it uses protocol version 5, expected 6 or higher"), log);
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
        greet(Frame.SATELLITE_VERSION, "cluster", ID);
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
    void isReadyToMoveOnlyWhenTheRingHasAllItsMessages() {
        begin();
        assertTrue(connection.askToMove(3));
        assertFalse(connection.askToMove(4));
        ringIsFull = true;
        connection.received(channel, message(1));
        connection.received(channel, new Frame.Move(3));
        assertEquals(List.of(), log);
        ringIsFull = false;
        connection.sendQueued();
        assertEquals(List.of("message 1", "ready to move to 3"), log);
    }

    @Test
    void datagramsOvertakeALimitedQueueOfRingMessages() {
        begin();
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
    void dropsTheDatagramsOfASlowSatelliteWithoutDisconnectingIt() {
        begin();
        connection.sendDatagram(StandardCharsets.UTF_8.encode("hello"));
        assertTrue(sent(wire).endsWith("hello"));

        wire.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        connection.sendDatagram(StandardCharsets.UTF_8.encode("hello"));
        assertEquals("", sent(wire));
        assertTrue(connection.isMember());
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
        greet(Frame.SATELLITE_VERSION, "cluster", ID);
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

    @Test
    void abandonsSetupAfterTenPolls() {
        connection.opened(channel);
        for (int poll = 0; poll < 10; poll++) {
            assertFalse(connection.isOverdue());
        }
        assertTrue(connection.isOverdue());
    }
}
