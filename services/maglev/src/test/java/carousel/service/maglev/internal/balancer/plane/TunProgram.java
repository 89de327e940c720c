package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.ForwardingState;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.balancer.packet.States;
import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * Runs in a private network namespace. Sends datagrams to a virtual address and receives them as the backends. The
 * argument names the {@link PacketCalls} that the plane must use.
 */
final class TunProgram {
    private static final int DATAGRAMS = 200;

    /** More than a batch. */
    private static final int BURST_SIZE = 50;

    private static final int BUFFER_BYTES = 2048;
    private static final int TIMEOUT_MILLIS = 20_000;

    private TunProgram() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        String calls = PacketCalls.fastest(0).getClass().getSimpleName();
        check(calls.equals(arguments[0]), "packets pass " + calls);
        run("ip", "link", "set", "lo", "up");
        run("ip", "address", "add", "10.9.1.5/32", "dev", "lo");
        TunPlane plane = new TunPlane(System::nanoTime);
        ForwardingState state = States.usual(Encapsulation.GRE).build();
        plane.install(state);
        TunDevice backends = TunDevice.open("backends", false, PacketCalls.ByJna::new);
        run("ip", "link", "set", "backends", "up");
        run("ip", "route", "add", "10.77.0.0/24", "dev", "backends");
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress("10.9.1.5", 40_000));
                Memory buffer = new Memory(BUFFER_BYTES)) {
            for (int i = 0; i < DATAGRAMS; i++) {
                for (int next = i; i % BURST_SIZE == 0 && next < i + BURST_SIZE; next++) {
                    socket.send(new DatagramPacket(new byte[] {(byte) next}, 1, new InetSocketAddress(States.VIP, 53)));
                }
                if (i == DATAGRAMS / 2) {
                    plane.install(state); // in the middle of the traffic
                }
                ByteBuffer packet = receive(backends, buffer);
                check(packet.get(28 + 24) == (byte) i, "datagram " + i + " came as " + Packets.hex(packet));
                check(packet.getInt(12) == 0x0a630001, "the tunnel's source is " + Packets.hex(packet));
            }
        }
        Map<String, Long> counters = countersOfAllPackets(plane);
        check(counters.getOrDefault("vip.dns.packets", 0L) == DATAGRAMS, counters.toString());
        check(counters.getOrDefault("io.tx_packets", 0L) == DATAGRAMS, counters.toString());
        plane.install(new ForwardingState(2, state.settings(), List.of(), state.pools(), state.balancers()));
        Process gone = new ProcessBuilder("ip", "link", "show", "maglev").start();
        check(gone.waitFor() != 0, "the device stays");
        System.out.println("done");
    }

    /** The last packet can be here before the plane's thread has counted it. */
    private static Map<String, Long> countersOfAllPackets(TunPlane plane) {
        long end = System.nanoTime() + TIMEOUT_MILLIS * 1_000_000L;
        Map<String, Long> counters = plane.counters();
        while (System.nanoTime() < end
                && (counters.getOrDefault("vip.dns.packets", 0L) < DATAGRAMS
                        || counters.getOrDefault("io.tx_packets", 0L) < DATAGRAMS)) {
            Thread.onSpinWait();
            counters = plane.counters();
        }
        return counters;
    }

    private static ByteBuffer receive(TunDevice device, Memory buffer) throws IOException {
        long end = System.nanoTime() + TIMEOUT_MILLIS * 1_000_000L;
        while (System.nanoTime() < end) {
            int length = device.read(Pointer.nativeValue(buffer), BUFFER_BYTES);
            if (length > 0 && (buffer.getByte(0) >> 4) == 4) {
                return ByteBuffer.wrap(buffer.getByteArray(0, length));
            }
            device.await(TIMEOUT_MILLIS);
        }
        throw new IOException("no packet came within " + TIMEOUT_MILLIS + " ms");
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }

    private static void run(String... command) throws IOException, InterruptedException {
        check(new ProcessBuilder(command).inheritIO().start().waitFor() == 0, String.join(" ", command));
    }
}
