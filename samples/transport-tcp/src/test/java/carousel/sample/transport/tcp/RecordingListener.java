package carousel.sample.transport.tcp;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Records the callbacks of an endpoint. */
final class RecordingListener implements TransportListener {
    record Packet(byte[] bytes, InetSocketAddress source) {}

    record Report(String kind, TransportLink link, String reason) {}

    final BlockingQueue<Packet> packets = new LinkedBlockingQueue<>();
    final BlockingQueue<Report> reports = new LinkedBlockingQueue<>();
    volatile Runnable whenReceived = () -> {};

    @Override
    public void received(ByteBuffer packet, InetSocketAddress source) {
        byte[] bytes = new byte[packet.remaining()];
        packet.get(bytes);
        packets.add(new Packet(bytes, source));
        whenReceived.run();
    }

    @Override
    public void packetTooLong(TransportLink link, int packetSizeBytes, int pathMtuBytes) {
        reports.add(new Report("too long", link, packetSizeBytes + " " + pathMtuBytes));
    }

    @Override
    public void unreachable(TransportLink link, String reason) {
        reports.add(new Report("unreachable", link, reason));
    }

    @Override
    public void portClosed(TransportLink link, String reason) {
        reports.add(new Report("refused", link, reason));
    }

    Packet takePacket() throws InterruptedException {
        return take(packets);
    }

    Report takeReport() throws InterruptedException {
        return take(reports);
    }

    private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(10, TimeUnit.SECONDS);
        assertNotNull(next, "nothing came within 10 s");
        return next;
    }
}
