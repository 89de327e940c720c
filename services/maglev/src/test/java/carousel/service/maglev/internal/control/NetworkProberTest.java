package carousel.service.maglev.internal.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.service.maglev.internal.control.Configuration.Check;
import carousel.service.maglev.internal.control.Configuration.CheckType;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks servers that each test starts on loopback. */
class NetworkProberTest {
    private static final int LONG_MILLIS = 20_000;
    private static final int SHORT_MILLIS = 200;
    private static final int CAP_NET_RAW = 13;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private NetworkProber prober;

    @BeforeEach
    void begin() throws IOException {
        prober = new NetworkProber(Runnable::run);
    }

    @AfterEach
    void end() {
        prober.close();
    }

    private CompletableFuture<Boolean> probe(CheckType type, int port, int timeoutMillis) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Check check = new Check("web", type, port, "/health?all=1", 2000, timeoutMillis, 3, 3);
        prober.check(new Probe(check, LOOPBACK), result::complete);
        return result.orTimeout(60, TimeUnit.SECONDS);
    }

    private static ServerSocket server() throws IOException {
        return new ServerSocket(0, 5, LOOPBACK);
    }

    /** Responds to one request, and returns its lines. */
    private static CompletableFuture<List<String>> serve(ServerSocket server, String response) {
        return CompletableFuture.supplyAsync(() -> {
            List<String> request = new CopyOnWriteArrayList<>();
            try (Socket client = server.accept();
                    BufferedReader lines = new BufferedReader(
                            new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII))) {
                for (String line = lines.readLine(); line != null && !line.isEmpty(); line = lines.readLine()) {
                    request.add(line);
                }
                client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                request.add(e.toString());
            }
            return request;
        });
    }

    @Test
    void succeedsWhenConnectionIsAccepted() throws IOException {
        try (ServerSocket server = server()) {
            assertTrue(probe(CheckType.TCP, server.getLocalPort(), LONG_MILLIS).join());
        }
    }

    @Test
    void failsImmediatelyWhenConnectionIsRefused() throws IOException {
        try (Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(LOOPBACK, 0)); // reserves the port without listening
            assertFalse(
                    probe(CheckType.TCP, bound.getLocalPort(), LONG_MILLIS * 10).join());
            assertFalse(probe(CheckType.HTTP, bound.getLocalPort(), LONG_MILLIS * 10)
                    .join());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 200 OK, true",
        "HTTP/1.0 204, true",
        "HTTP/1.1 302 Found, true",
        "HTTP/1.1 404 Not Found, false",
        "HTTP/1.1 503 Service Unavailable, false",
        "HTTP/1.1 20, false",
        "SSH-2.0-OpenSSH_9.2, false",
        "'', false"
    })
    void usesHttpStatus(String line, boolean isAlive) throws IOException {
        try (ServerSocket server = server()) {
            CompletableFuture<List<String>> request = serve(server, line.isEmpty() ? "" : line + "\r\n\r\n");
            assertEquals(
                    isAlive,
                    probe(CheckType.HTTP, server.getLocalPort(), LONG_MILLIS).join());
            assertEquals(
                    List.of(
                            "GET /health?all=1 HTTP/1.1",
                            "Host: " + LOOPBACK.getHostAddress() + ":" + server.getLocalPort(),
                            "User-Agent: carousel",
                            "Connection: close"),
                    request.join());
        }
    }

    /** The kernel accepts the connection, but the server never responds. */
    @Test
    void failsAfterTimeout() throws IOException {
        try (ServerSocket server = server();
                DatagramSocket datagrams = new DatagramSocket(0, LOOPBACK)) {
            assertFalse(
                    probe(CheckType.HTTP, server.getLocalPort(), SHORT_MILLIS).join());
            assertFalse(
                    probe(CheckType.UDP, datagrams.getLocalPort(), SHORT_MILLIS).join());
        }
    }

    @Test
    void acceptsAnyUdpResponse() throws IOException {
        try (DatagramSocket server = new DatagramSocket(0, LOOPBACK)) {
            CompletableFuture<Boolean> result = probe(CheckType.UDP, server.getLocalPort(), LONG_MILLIS);
            DatagramPacket request = new DatagramPacket(new byte[100], 100);
            server.setSoTimeout(LONG_MILLIS);
            server.receive(request);
            assertEquals("carousel", new String(request.getData(), 0, request.getLength(), StandardCharsets.US_ASCII));
            server.send(new DatagramPacket(new byte[0], 0, request.getSocketAddress()));
            assertTrue(result.join());
        }
    }

    /** The backend's kernel responds with an ICMP error. */
    @Test
    void failsImmediatelyOnClosedUdpPort() throws IOException {
        try (DatagramSocket other = new DatagramSocket(0, LOOPBACK)) {
            other.connect(LOOPBACK, other.getLocalPort()); // rejects datagrams from any other port
            assertFalse(
                    probe(CheckType.UDP, other.getLocalPort(), LONG_MILLIS * 10).join());
        }
    }

    /** Without the capability, Java would connect to the echo port, which the test does not own. */
    @Test
    void succeedsOnPingReply() throws IOException {
        long rights = Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("CapEff:"))
                .mapToLong(line -> Long.parseUnsignedLong(line.substring(7).strip(), 16))
                .sum();
        assumeTrue((rights >> CAP_NET_RAW & 1) == 1, "skipped: pings need CAP_NET_RAW");
        assertTrue(probe(CheckType.ICMP, 0, LONG_MILLIS).join());
    }

    /** A check that fails immediately is not reported again at its timeout. */
    @Test
    void reportsEachResultOnce() throws IOException {
        List<Boolean> results = new CopyOnWriteArrayList<>();
        try (ServerSocket silent = server();
                Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(LOOPBACK, 0));
            Check check = new Check("web", CheckType.TCP, bound.getLocalPort(), "/", 2000, SHORT_MILLIS, 3, 3);
            prober.check(new Probe(check, LOOPBACK), results::add);
            assertFalse(probe(CheckType.HTTP, silent.getLocalPort(), 2 * SHORT_MILLIS)
                    .join());
        }
        assertEquals(List.of(false), results);
    }
}
