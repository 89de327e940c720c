package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.knet.Channel;
import carousel.api.knet.KnetSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualNetwork;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the channels other than the ring's. */
class ChannelTest {
    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network = new VirtualNetwork(clock, 1);
    private final TestNode one = start(1);
    private final TestNode two = start(2);
    private final List<String> received = new ArrayList<>();

    private TestNode start(int id) {
        return new TestNode(clock, KnetSettings.defaults(id), TestNode.transports(network.provider("udp")));
    }

    private Channel open(TestNode node, int number) {
        return node.handle.openChannel(
                number, (source, message) -> received.add(node.id + " from " + source + ": " + message.remaining()));
    }

    @Test
    void deliversOnlyToNodesThatOpenedTheChannel() {
        one.peer(2, 1);
        two.peer(1, 1);
        clock.runMillis(10_000);
        Channel channel = open(one, 1);
        channel.broadcast(ByteBuffer.allocate(10));
        clock.runMillis(1);
        assertEquals(List.of(), received, "the other has not opened it");
        Channel others = open(two, 1);
        open(two, 2);
        channel.broadcast(ByteBuffer.allocate(11));
        channel.unicast(2, ByteBuffer.allocate(5_000));
        channel.unicast(1, ByteBuffer.allocate(12));
        channel.unicast(9, ByteBuffer.allocate(13));
        others.unicast(1, ByteBuffer.allocate(14));
        clock.runMillis(1);
        assertEquals(List.of("2 from 1: 11", "2 from 1: 5000", "1 from 2: 14"), received);
        assertEquals(List.of(), two.received, "it is not the ring's");
        others.close();
        others.unicast(1, ByteBuffer.allocate(15));
        channel.unicast(2, ByteBuffer.allocate(16));
        clock.runMillis(1);
        assertEquals(3, received.size());
    }

    @Test
    void offersThirtyOneChannelsWithOneListenerEach() {
        open(one, 31);
        assertThrows(IllegalStateException.class, () -> open(one, 31));
        assertThrows(IllegalArgumentException.class, () -> open(one, 0));
        assertThrows(IllegalArgumentException.class, () -> open(one, 32));
    }
}
