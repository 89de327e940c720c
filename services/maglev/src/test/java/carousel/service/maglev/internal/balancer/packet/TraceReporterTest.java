package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that only the traced client receives reports. */
class TraceReporterTest {
    private long nowNanos = 1_000_000_000_000L;
    private final MemoryPlane plane = new MemoryPlane(() -> nowNanos);
    private final States states = States.usual(Encapsulation.GRE);

    private void trace(String client) throws IOException {
        states.tracer = new InetSocketAddress(Packets.address(client), 7010);
        plane.install(states.build());
    }

    private static String text(ByteBuffer datagram, int header) {
        byte[] text = new byte[datagram.capacity() - header - 8];
        datagram.get(header + 8, text);
        return new String(text, StandardCharsets.UTF_8);
    }

    @Test
    void reportNamesBackendAndBalancer() throws IOException {
        trace("10.9.1.5");
        ByteBuffer packet = Packets.tcp("10.9.1.5", 51_000, States.VIP, 80, Packets.SYN);
        List<ByteBuffer> sent = plane.accept(packet).packets();
        assertEquals(2, sent.size());
        ByteBuffer report = sent.get(1);
        assertEquals("web: to 10.77.0.11 of pool all, new flow\n", text(report, 20));
        assertEquals(0x0a63_0001, report.getInt(12), "the tunnel's address");
        assertEquals(0x0a09_0105, report.getInt(16));
        assertEquals(7010, report.getShort(22));
        assertEquals(0xffff, Packets.sum(report, 0, 20, 0));
        assertEquals(0xffff, Packets.sum(report, 12, report.capacity(), 17 + report.capacity() - 20));
        assertEquals(
                "web: to 10.77.0.11 of pool all, known flow\n",
                text(plane.accept(packet).packets().get(1), 20));
        ByteBuffer other = Packets.tcp("10.9.1.6", 51_000, States.VIP, 80, Packets.SYN);
        assertEquals(1, plane.accept(other).packets().size());
    }

    @Test
    void reportsToIpv6ClientOverIpv6() throws IOException {
        trace("2001:db8::5");
        ByteBuffer packet = Packets.tcp("2001:db8::5", 51_000, States.VIP6, 443, Packets.SYN);
        ByteBuffer report = plane.accept(packet).packets().get(1);
        assertEquals("six: to 10.77.0.", text(report, 40).substring(0, 16));
        assertEquals(0xffff, Packets.sum(report, 8, report.capacity(), 17 + report.capacity() - 40));
    }

    @Test
    void limitsReportRate() throws IOException {
        trace("10.9.1.5");
        ByteBuffer packet = Packets.tcp("10.9.1.5", 51_000, States.VIP, 80, Packets.ACK);
        int reports = 0;
        for (int i = 0; i < 500; i++) {
            reports += plane.accept(packet).packets().size() - 1;
        }
        assertEquals(100, reports);
        nowNanos += 1_000_000_000;
        assertEquals(2, plane.accept(packet).packets().size());
    }
}
