package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend.Encapsulation;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Forwarding must not allocate, because a garbage collection would delay packets. */
class AllocationTest {
    private static final int PACKETS = 1_000_000;
    private static final int FLOWS = 500;

    private final Forwarder forwarder = new Forwarder();
    private final PacketBatch batch = new PacketBatch();
    private final PacketSender sender = (bytes, start, end) -> true;

    private void forward(ByteBuffer packet, int transport, int packets) {
        int length = packet.capacity();
        for (int i = 0; i < packets; i++) {
            packet.putShort(transport, (short) (i % FLOWS));
            batch.bytes().put(batch.nextStart(), packet, 0, length);
            batch.add(length);
            if (!batch.hasCapacity()) {
                forwarder.acceptAll(batch, 1_000_000_000L, sender);
            }
        }
    }

    @Test
    void forwardingAllocatesNothing() {
        forwarder.install(States.usual(Encapsulation.GRE).build());
        ByteBuffer segment = Packets.tcp("10.9.1.5", 1, States.VIP, 80, Packets.ACK);
        ByteBuffer six = Packets.tcp("2001:db8::5", 1, States.VIP6, 443, Packets.ACK);
        forward(segment, 20, PACKETS / 10);
        forward(six, 40, PACKETS / 10);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        forward(segment, 20, PACKETS);
        forward(six, 40, PACKETS);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated <= 1024, () -> allocated + " bytes for " + 2 * PACKETS + " packets");
    }
}
