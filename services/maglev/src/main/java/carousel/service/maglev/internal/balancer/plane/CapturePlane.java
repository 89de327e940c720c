package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * A data plane that reads packets from one pcap file and writes the forwarded packets to another. It uses the
 * timestamps of the input as its clock.
 */
public final class CapturePlane implements DataPlane {
    private long nowNanos;
    private final MemoryPlane plane = new MemoryPlane(() -> nowNanos);

    @Override
    public String name() {
        return "pcap";
    }

    @Override
    public void install(ForwardingState state) throws IOException {
        plane.install(state);
    }

    /** Forwards all packets of a capture. */
    public void run(InputStream from, OutputStream to) throws IOException {
        CaptureReader capture = new CaptureReader(from);
        CaptureWriter writer = new CaptureWriter(to);
        for (CaptureReader.Packet packet = capture.next(); packet != null; packet = capture.next()) {
            nowNanos = packet.nanos();
            for (ByteBuffer sent : plane.accept(packet.bytes()).packets()) {
                writer.write(nowNanos, sent, 0, sent.limit());
            }
        }
    }

    @Override
    public Map<String, Long> counters() {
        return plane.counters();
    }

    @Override
    public Verdict trace(ByteBuffer packet) {
        return plane.trace(packet);
    }
}
