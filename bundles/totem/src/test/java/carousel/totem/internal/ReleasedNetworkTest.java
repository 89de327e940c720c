package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.totem.TotemNetwork;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** In version 1.0 of the API, {@code broadcast} was called {@code multicast}. */
@SuppressWarnings("deprecation")
class ReleasedNetworkTest {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final List<String> sent = new ArrayList<>();

    @Test
    void version1NetworkReceivesBroadcasts() {
        TotemNetwork network = new TotemNetwork() {
            @Override
            public void multicast(ByteBuffer datagram, boolean loopback) {
                sent.add("multicast " + loopback);
            }

            @Override
            public void unicast(int nodeId, ByteBuffer datagram) {}
        };
        network.broadcast(EMPTY, true);
        assertEquals(List.of("multicast true"), sent);
    }

    @Test
    void version1CallerReachesCurrentNetwork() {
        TotemNetwork network = new TotemNetwork() {
            @Override
            public void broadcast(ByteBuffer datagram, boolean loopback) {
                sent.add("broadcast " + loopback);
            }

            @Override
            public void unicast(int nodeId, ByteBuffer datagram) {}
        };
        network.multicast(EMPTY, false);
        assertEquals(List.of("broadcast false"), sent);
    }
}
