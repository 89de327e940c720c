package carousel.service.maglev.xdp.internal;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends datagrams to the virtual address until its input closes, and prints how many returned. Bursts are small enough
 * for all queues.
 */
final class RestartSender {
    private static final int BETWEEN_NANOS = 200_000;
    private static final int TIMEOUT_MILLIS = 5000;
    private static final int AT_A_TIME = 64;

    private RestartSender() {}

    public static void main(String[] arguments) throws Exception {
        long before = received();
        long sent = 0;
        long back = 0;
        try (DatagramSocket socket = new DatagramSocket()) {
            byte[] data = new byte[20];
            DatagramPacket packet = new DatagramPacket(data, data.length, new InetSocketAddress(States.WEB, 53));
            System.out.println("ready");
            Thread end = new Thread(RestartSender::awaitEnd);
            end.start();
            while (end.isAlive()) {
                if (sent - back < AT_A_TIME) {
                    socket.send(packet);
                    sent++;
                } else {
                    back = received() - before;
                }
                LockSupport.parkNanos(BETWEEN_NANOS);
            }
        }
        long until = System.currentTimeMillis() + TIMEOUT_MILLIS;
        while (received() - before < sent && System.currentTimeMillis() < until) {
            LockSupport.parkNanos(BETWEEN_NANOS);
        }
        System.out.println("sent " + sent);
        System.out.println("received " + (received() - before));
    }

    private static void awaitEnd() {
        try {
            while (System.in.read() >= 0) {
                // the input has no content
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the number of packets received on the link. */
    private static long received() throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/net/dev"))) {
            if (line.strip().startsWith("client:")) {
                return Long.parseLong(
                        line.substring(line.indexOf(':') + 1).strip().split(" +", -1)[1]);
            }
        }
        throw new IOException("There is no interface client.");
    }
}
