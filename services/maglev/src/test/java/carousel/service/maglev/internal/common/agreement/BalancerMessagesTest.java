package carousel.service.maglev.internal.common.agreement;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Change;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Health;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Message;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Settle;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.State;
import carousel.service.maglev.internal.common.agreement.BalancerMessages.Steps;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Bid;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Tenure;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BalancerMessagesTest {
    private static final List<Message> ALL = List.of(
            new State(
                    7,
                    1L << 40,
                    3,
                    86_400_000,
                    new TreeMap<>(Map.of("a", "ä", "b", "")),
                    new TreeMap<>(Map.of("p/b", 4)),
                    new HealthResults(Set.of("x y"), true)),
            new Change(-3, new TreeMap<>(Map.of("a", Optional.of("1"), "b", Optional.empty()))),
            new Health(new HealthResults(Set.of("web 10.77.0.11", "web 10.77.0.12"), false)),
            new Settle(7),
            new Steps(new TreeMap<>(Map.of("p/a", 2, "p/b", 5))),
            new OwnerCandidacy(
                    -9,
                    true,
                    new TreeMap<>(Map.of(
                            "a",
                            new Bid(200, 1, 2, true, false, Tenure.THIS_NODE),
                            "b",
                            new Bid(0, 0, 1, false, true, Tenure.OTHER_NODE),
                            "c",
                            new Bid(100, 3, 3, false, false, Tenure.VACANT))),
                    new Presence(
                            Set.of(0x020000000001L),
                            Map.of(Packets.address("192.0.2.10"), Packets.address("2001:db8::1")))));

    /** The messages of {@link #ALL}, as release 0.8.0 encodes them. */
    private static final List<String> RELEASED = List.of(
            "010100000007000001000000000000000000000000030000000005265c0000000002000000016100000002c3"
                    + "a40000000162000000000000000100000003702f6200000004000000010000000378207901",
            "0102fffffffd000000020000000161010000000131000000016200",
            "0103000000020000000e7765622031302e37372e302e31310000000e7765622031302e37372e302e313200",
            "010500000007",
            "01040000000200000003702f610000000200000003702f6200000005",
            "0106fffffff701000000030000000161c8000000010000000201000200000001620000000000000000010001"
                    + "0100000001636400000003000000030000000000000100000200000000010000000104c000020a1020010db8"
                    + "000000000000000000000001");

    @Test
    void writesAndReadsTheBytesOfThePreviousRelease() {
        for (int i = 0; i < ALL.size(); i++) {
            ByteBuffer released = ByteBuffer.wrap(HexFormat.of().parseHex(RELEASED.get(i)));
            assertEquals(released, BalancerMessages.encode(ALL.get(i)));
            assertEquals(Optional.of(ALL.get(i)), BalancerMessages.decode(released));
        }
    }

    @Test
    void sendsAndStoresTheKeyFallbackAsLastResort() {
        Encoder released = new Encoder().putLong(7);
        released.putInt(1).putString("pool.web.last_resort").putString("a");
        released.putInt(1).putString("pool.db.last_resort").putBoolean(true).putString("b");
        Overlay overlay = new Overlay(
                7,
                new TreeMap<>(Map.of("pool.web.fallback", "a")),
                new TreeMap<>(Map.of("pool.db.fallback", Optional.of("b"))));

        Encoder written = new Encoder();
        overlay.write(written);
        assertArrayEquals(released.toArray(), written.toArray());
        assertEquals(overlay, Overlay.read(new Decoder(released.toArray())));
    }

    /** Otherwise the others would adopt a file that its own node rejects. */
    @Test
    void removedKeyStaysInvalidInAMessage() {
        Message change =
                new BalancerMessages.Change(1, new TreeMap<>(Map.of("pool.web.last_resort", Optional.of("a"))));
        assertEquals(Optional.of(change), BalancerMessages.decode(BalancerMessages.encode(change)));
    }

    @Test
    void ignoresMessageWithStringOfMoreThan64KiB() {
        for (int length : List.of(65_536, 65_537)) {
            ByteBuffer bytes = BalancerMessages.encode(new Health(new HealthResults(Set.of("x".repeat(length)), true)));
            assertEquals(length == 65_536, BalancerMessages.decode(bytes).isPresent());
        }
    }

    /** Any client may join a process group and send any bytes. */
    @Test
    void ignoresMalformedMessages() {
        Random random = new Random(5);
        for (Message message : ALL) {
            ByteBuffer bytes = BalancerMessages.encode(message);
            for (int length = 0; length < bytes.capacity(); length++) {
                assertEquals(
                        Optional.empty(),
                        BalancerMessages.decode(bytes.duplicate().limit(length)));
            }
            for (int i = 0; i < 10_000; i++) {
                byte[] changed = new byte[bytes.capacity()];
                bytes.get(0, changed);
                changed[random.nextInt(changed.length)] = (byte) random.nextInt();
                BalancerMessages.decode(ByteBuffer.wrap(changed));
            }
        }
    }
}
