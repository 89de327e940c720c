package carousel.service.maglev.internal.balancer.plane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.balancer.packet.States;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapturePlaneTest {
    private final CapturePlane plane = new CapturePlane();

    /** As {@code tcpdump} writes on a PC: little endian, microseconds, Ethernet. */
    private static byte[] capture(ByteBuffer... packets) {
        ByteBuffer file = ByteBuffer.allocate(4096).order(ByteOrder.LITTLE_ENDIAN);
        file.putInt(0xa1b2c3d4)
                .putShort((short) 2)
                .putShort((short) 4)
                .putLong(0)
                .putInt(65535)
                .putInt(1);
        int second = 100;
        for (ByteBuffer packet : packets) {
            int length = 14 + packet.remaining();
            file.putInt(second++).putInt(250_000).putInt(length).putInt(length).put(new byte[12]);
            file.put((byte) 8).put((byte) 0).put(packet.duplicate());
        }
        return Arrays.copyOf(file.array(), file.position());
    }

    @Test
    void writesForwardedPacketsToCapture() throws IOException {
        plane.install(States.usual(Encapsulation.GRE).build());
        ByteBuffer ours = Packets.udp("10.9.1.5", 1, States.VIP, 53, 10);
        ByteBuffer other = Packets.udp("10.9.1.5", 1, "192.0.2.99", 53, 10);
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        plane.run(new ByteArrayInputStream(capture(ours, other, ours)), output);
        CaptureReader result = new CaptureReader(new ByteArrayInputStream(output.toByteArray()));
        for (int second : new int[] {100, 102}) {
            CaptureReader.Packet packet = Objects.requireNonNull(result.next());
            assertEquals(second * 1_000_000_000L + 250_000_000, packet.nanos());
            assertEquals(ours, packet.bytes().position(24));
        }
        assertNull(result.next());
        assertEquals(1, plane.counters().get("drop.no_vip"));
    }

    @Test
    void rejectsDamagedCaptures() {
        byte[] good = capture(Packets.udp("10.9.1.5", 1, States.VIP, 53, 10));
        for (int length : new int[] {0, 3, 23, 30, good.length - 1}) {
            byte[] truncated = Arrays.copyOf(good, length);
            assertThrows(
                    IOException.class,
                    () -> plane.run(new ByteArrayInputStream(truncated), new ByteArrayOutputStream()));
        }
        good[0]++;
        IOException failure = assertThrows(
                IOException.class, () -> plane.run(new ByteArrayInputStream(good), new ByteArrayOutputStream()));
        assertTrue(String.valueOf(failure.getMessage()).contains("tcpdump -r"), failure::toString);
    }

    /** {@code tcpdump -i any} writes these link types. */
    @ParameterizedTest
    @CsvSource({"113, 16, 14", "276, 20, 0"})
    void readsCookedCaptures(int link, int headerBytes, int typeAt) throws IOException {
        ByteBuffer packet = Packets.udp("10.9.1.5", 1, States.VIP, 53, 10);
        int length = headerBytes + packet.capacity();
        ByteBuffer file = ByteBuffer.allocate(40 + length)
                .putInt(0, 0xa1b2c3d4)
                .putInt(20, link)
                .putInt(32, length);
        file.putShort(40 + typeAt, (short) 0x0800).put(40 + headerBytes, packet, 0, packet.capacity());
        CaptureReader reader = new CaptureReader(new ByteArrayInputStream(file.array()));
        assertEquals(packet, Objects.requireNonNull(reader.next()).bytes());
    }
}
