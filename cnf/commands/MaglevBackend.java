import carousel.service.maglev.internal.balancer.packet.HeaderParser;
import carousel.service.maglev.internal.balancer.packet.IcmpResponder;
import carousel.service.maglev.internal.balancer.packet.PacketContext;
import carousel.service.maglev.internal.balancer.packet.PacketSender;
import carousel.service.maglev.internal.balancer.packet.TunnelInput;
import carousel.service.maglev.internal.common.ip.Protocol;
import carousel.service.maglev.internal.balancer.plane.TunDevice;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A backend for the load balancer's demo and tests that needs no tunnel support in the kernel. It decapsulates the
 * packets routed to a TUN device, answers pings, and serves a web page with its name on port 80. The page {@code /N}
 * has N lines, sent at 20 lines per second. It runs until it is killed.
 *
 * <p>Run it from source: {@code java -cp 'DISTRIBUTION/bundles/*' MaglevBackend.java DEVICE NAME}.
 */
public final class MaglevBackend {
    private static final int MAX_PACKET_BYTES = 65_575;
    private static final int GUE_PORT = 6080;
    private static final int HTTP_PORT = 80;
    private static final int ECHO_REQUEST_V4 = 8;
    private static final int ECHO_REQUEST_V6 = 128;
    private static final int IDLE_MILLIS = 60_000;
    private static final int REQUEST_TIMEOUT_MILLIS = 10_000;
    private static final long LINE_INTERVAL_MILLIS = 50;

    private MaglevBackend() {}

    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 2) {
            System.err.println("usage: java MaglevBackend.java DEVICE NAME");
            System.exit(2);
        }
        ServerSocket server = new ServerSocket(HTTP_PORT);
        startThread(() -> acceptClients(server, arguments[1]));
        try (TunDevice device = TunDevice.openTemporary(arguments[0])) {
            decapsulatePackets(device);
        }
    }

    private static void decapsulatePackets(TunDevice device) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(MAX_PACKET_BYTES);
        long address = Pointer.nativeValue(Native.getDirectBufferPointer(buffer));
        PacketSender sender = (bytes, start, end) -> device.write(address + start, end - start);
        IcmpResponder responder = new IcmpResponder();
        PacketContext packet = new PacketContext();
        while (true) {
            int length = device.read(address, MAX_PACKET_BYTES);
            if (length == 0) {
                device.await(IDLE_MILLIS);
                continue;
            }
            packet.reset(buffer, 0, length, 0);
            if (HeaderParser.read(packet) != null) {
                continue;
            }
            if (isPing(packet)) {
                responder.echo(packet, sender);
            } else if (TunnelInput.decapsulate(packet, GUE_PORT) == null) {
                sender.send(buffer, packet.start, packet.end);
            }
        }
    }

    private static boolean isPing(PacketContext packet) {
        return Protocol.isIcmp(packet.flow.protocol)
                && !packet.isFragment
                && packet.transport < packet.end
                && (packet.bytes.get(packet.transport) & 0xff)
                        == (packet.flow.isV6 ? ECHO_REQUEST_V6 : ECHO_REQUEST_V4);
    }

    private static void startThread(Runnable task) {
        Thread thread = new Thread(task, "web-server");
        thread.setDaemon(true);
        thread.start();
    }

    private static void acceptClients(ServerSocket server, String name) {
        try (server) {
            while (true) {
                Socket client = server.accept();
                startThread(() -> serve(client, name));
            }
        } catch (IOException e) {
            System.err.println("The web server has stopped: " + e.getMessage());
        }
    }

    private static void serve(Socket client, String name) {
        try (client) {
            client.setSoTimeout(REQUEST_TIMEOUT_MILLIS);
            BufferedReader request =
                    new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
            String requestLine = request.readLine();
            String digits = requestLine == null ? "" : requestLine.replaceAll("^GET /([0-9]{1,6}) .*|.*", "$1");
            int lines = digits.isEmpty() ? 1 : Integer.parseInt(digits);
            OutputStream response = client.getOutputStream();
            response.write("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            for (int line = 0; line < lines; line++) {
                response.write((name + " " + line + "\n").getBytes(StandardCharsets.UTF_8));
                Thread.sleep(lines == 1 ? 0 : LINE_INTERVAL_MILLIS);
            }
        } catch (IOException e) {
            System.err.println("Cannot serve a client: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
