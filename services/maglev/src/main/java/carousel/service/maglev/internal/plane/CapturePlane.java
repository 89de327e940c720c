package carousel.service.maglev.internal.plane;

import carousel.api.maglev.DataPlane;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Verdict;
import carousel.service.maglev.internal.packet.Forwarder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * A data plane that reads packets from one pcap file and writes the forwarded packets to another. It uses the
 * timestamps of the input as its clock.
 */
public final class CapturePlane implements DataPlane {
    private final Forwarder forwarder = new Forwarder();
    private long nowNanos;

    @Override
    public String name() {
        return "pcap";
    }

    @Override
    public void install(ForwardingState state) throws IOException {
        try {
            forwarder.install(state);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Forwards all packets of a capture. */
    public void run(InputStream from, OutputStream to) throws IOException {
        CaptureReader capture = new CaptureReader(from);
        CaptureWriter writer = new CaptureWriter(to);
        try {
            for (CaptureReader.Packet packet = capture.next(); packet != null; packet = capture.next()) {
                nowNanos = packet.nanos();
                int end = Forwarder.HEADROOM + packet.bytes().remaining();
                ByteBuffer buffer =
                        ByteBuffer.allocate(end).position(Forwarder.HEADROOM).put(packet.bytes());
                forwarder.accept(buffer, Forwarder.HEADROOM, end, nowNanos, (bytes, start, stop) -> {
                    write(writer, bytes, start, stop);
                    return true;
                });
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void write(CaptureWriter writer, ByteBuffer bytes, int start, int end) {
        try {
            writer.write(nowNanos, bytes, start, end);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Map<String, Long> counters() {
        return forwarder.counters(nowNanos);
    }

    @Override
    public Verdict trace(ByteBuffer packet) {
        return forwarder.trace(packet, nowNanos);
    }
}
