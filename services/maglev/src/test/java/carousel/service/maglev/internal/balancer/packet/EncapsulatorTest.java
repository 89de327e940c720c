package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Verdict;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the outer headers. The expected bytes come from an independent packet library. */
class EncapsulatorTest {
    private static final String SYN =
            "45000028123440003f065c840a090105c000020ac738005000000001000000005002faf020500000";

    private final MemoryPlane plane = new MemoryPlane(() -> 1_000_000_000L);

    private String sent(ByteBuffer packet) {
        MemoryPlane.Result result = plane.accept(packet);
        assertNull(result.dropped());
        assertEquals(1, result.packets().size());
        return Packets.hex(result.packets().get(0));
    }

    @ParameterizedTest
    @CsvSource({
        "GRE, 4500004000004000402f25d40a6300010a4d000b00000800",
        "IPIP, 4500003c00004000400426030a6300010a4d000b",
        // the source port is 0xc000 and the lower 14 bits of the hash 04e6586fe4e287cd
        "GUE, 45000044000040004011 25ee 0a6300010a4d000b c7cd17c000300000",
        "GUE_HEADER, 45000048000040004011 25ea 0a6300010a4d000b c7cd17c000340000 00040000"
    })
    void writesStandardHeaders(Encapsulation kind, String outer) throws IOException {
        plane.install(States.usual(kind).build());
        assertEquals(outer.replace(" ", "") + SYN, sent(Packets.hex(SYN)));
    }

    @Test
    void setsFlowLabelInOuterIpv6Header() throws IOException {
        States state = States.usual(Encapsulation.IPIP);
        state.backends.clear();
        plane.install(state.backend("2001:db8:77::11", Encapsulation.IPIP, Backend.State.UP)
                .build());
        assertEquals(
                "600287cd00280440" + "20010db8009900000000000000000001" + "20010db8007700000000000000000011" + SYN,
                sent(Packets.hex(SYN)));
    }

    @Test
    void setsDontFragmentForIpv6InIpv4() throws IOException {
        plane.install(States.usual(Encapsulation.GRE).build());
        ByteBuffer packet = Packets.tcp("2001:db8::5", 51000, States.VIP6, 443, Packets.SYN);
        packet.putInt(0, 0x6b80_0000); // DSCP 46
        String sent = sent(packet);
        assertEquals("45b8005400004000402f", sent.substring(0, 20));
        assertEquals("000086dd" + Packets.hex(packet), sent.substring(40));
    }

    @Test
    void copiesInnerHeaderFieldsToOuterHeader() throws IOException {
        plane.install(States.usual(Encapsulation.GRE).build());
        for (int service = 0; service < 256; service++) {
            ByteBuffer packet = Packets.udp("10.9.1.5", service, States.VIP, 53, service);
            Packets.withChecksum(packet.put(1, (byte) service).putShort(6, (short) (service % 2 << 14)));
            ByteBuffer outer = Packets.hex(sent(packet));
            assertEquals((byte) service, outer.get(1));
            assertEquals(packet.getShort(6), outer.getShort(6));
            assertEquals(service % 2 == 1 ? 0 : service / 2 + 1, outer.getShort(4));
            assertEquals(64, outer.get(8));
            assertEquals(0xffff, Packets.sum(outer, 0, 20, 0));
            assertEquals(packet, outer.position(24));
        }
    }

    /** A router may use any encapsulation. The packet leaves with the backend's. */
    @Test
    void acceptsAllValidGreFields() throws IOException {
        plane.install(States.usual(Encapsulation.GRE).build());
        for (String header : List.of(
                "80000800 45320000",
                "30000800 cafebabe 00000007",
                "20000800 cafebabe",
                "10000800 00000007",
                "07000800",
                "00f80800")) {
            ByteBuffer packet = Packets.ip("10.77.0.254", "10.99.0.1", 47, Packets.hex(header + SYN));
            assertEquals("4500004000004000402f25d40a6300010a4d000b00000800" + SYN, sent(packet), header);
        }
        for (String gue :
                List.of("c35017c000300000", "c35017c000340000 00040000", "c35017c000380000 01040000 12345678")) {
            ByteBuffer packet = Packets.ip("10.77.0.254", "10.99.0.1", 17, Packets.hex(gue + SYN));
            assertEquals("4500004000004000402f25d40a6300010a4d000b00000800" + SYN, sent(packet), gue);
        }
        assertEquals(
                "4500004000004000402f25d40a6300010a4d000b00000800" + SYN,
                sent(Packets.ip("10.77.0.254", "10.99.0.1", 4, Packets.hex(SYN))));
    }

    @Test
    void traceReturnsOutputWithoutSideEffects() throws IOException {
        plane.install(States.usual(Encapsulation.GRE).build());
        Verdict.Forwarded verdict = assertInstanceOf(Verdict.Forwarded.class, plane.trace(Packets.hex(SYN)));
        assertEquals("web", verdict.address());
        assertEquals("all", verdict.pool());
        assertEquals("10.77.0.11", verdict.backend());
        assertEquals(0x04e6586fe4e287cdL, verdict.flowHash());
        assertEquals("4500004000004000402f25d40a6300010a4d000b00000800" + SYN, Packets.hex(verdict.packet()));
        assertEquals(
                0, plane.counters().values().stream().mapToLong(Long::longValue).sum());
        assertEquals(false, verdict.known());
        sent(Packets.hex(SYN));
        assertEquals(
                true,
                assertInstanceOf(Verdict.Forwarded.class, plane.trace(Packets.hex(SYN)))
                        .known());
    }
}
