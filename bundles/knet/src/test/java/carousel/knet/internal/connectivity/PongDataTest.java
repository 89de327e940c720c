package carousel.knet.internal.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.knet.Route;
import carousel.knet.internal.wire.Ping;
import carousel.knet.internal.wire.Relay;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pongs carry data between nodes that have a user of the heartbeat, and only there (knet-connectivity 10). */
class PongDataTest {
    private final Mesh mesh = Mesh.started(3, 1);

    /** Writes the ids of both ends into the last bytes of each pong, and records what it reads. */
    private final class User implements HeartbeatUser {
        final List<String> read = new ArrayList<>();
        long lastPingNanos;
        private final int id;

        User(int id) {
            this.id = id;
            mesh.node(id).connectivity.setHeartbeatUser(this);
        }

        @Override
        public void heartbeat() {}

        @Override
        public void writePong(int hostId, ByteBuffer pong, int at) {
            pong.put(at + DATA_BYTES - 2, (byte) id).put(at + DATA_BYTES - 1, (byte) hostId);
        }

        @Override
        public void readPong(int hostId, long pingNanos, ByteBuffer pong, int at) {
            read.add(hostId + ": " + pong.get(at + DATA_BYTES - 2) + " to " + pong.get(at + DATA_BYTES - 1));
            lastPingNanos = pingNanos;
        }

        @Override
        public long evictionSilenceNanos() {
            return Mesh.TOKEN_MILLIS * 1_000_000;
        }
    }

    @Test
    void returnsTheDataWithTheTimeOfThePing() {
        User first = new User(1);
        User second = new User(2);
        mesh.run(2000);
        assertEquals("1: 1 to 2", second.read.get(0));
        first.read.clear();
        long sentNanos = mesh.node(1).nanoTime();

        mesh.node(1).connectivity.ping(2);
        mesh.run(20);

        assertEquals(List.of("2: 2 to 1"), first.read);
        assertEquals(sentNanos, first.lastPingNanos);
        assertTrue(mesh.node(1).connectivity.hasHeartbeatUser(2));
        assertFalse(mesh.node(1).connectivity.hasHeartbeatUser(3));
    }

    @Test
    void passesARelay() {
        User first = new User(1);
        List.of(2, 3).forEach(User::new);
        mesh.drop = packet -> packet.isBetween(1, 2);
        mesh.runStalled(3000);
        first.read.clear();

        mesh.node(1).connectivity.ping(2);
        mesh.run(20);

        assertTrue(first.read.contains("2: 2 to 1"), first.read.toString());
    }

    @Test
    void nodeWithoutAUserRelaysDataButReceivesNone() {
        List<User> users = List.of(new User(1), new User(2));
        List<Integer> lengthsAtNode3 = new ArrayList<>();
        mesh.drop = packet -> {
            if (packet.to() == 3) {
                lengthsAtNode3.add(packet.bytes());
            }
            return packet.isBetween(1, 2);
        };

        mesh.runStalled(3000);

        assertEquals(Route.RELAYED, mesh.node(1).connectivity.route(2));
        assertTrue(lengthsAtNode3.contains(Relay.HEADER_BYTES + Ping.LENGTH));
        assertFalse(lengthsAtNode3.contains(Ping.LENGTH_WITH_DATA));
        assertTrue(users.get(0).read.contains("2: 2 to 1"));
    }
}
