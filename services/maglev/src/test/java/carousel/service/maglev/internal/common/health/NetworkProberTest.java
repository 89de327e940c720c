package carousel.service.maglev.internal.common.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks servers that each test starts on loopback. */
class NetworkProberTest {
    private static final int LONG_MILLIS = 20_000;
    private static final int SHORT_MILLIS = 200;
    private static final int CAP_NET_RAW = 13;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private NetworkProber prober;
    private volatile String command = "";

    @BeforeEach
    void begin() throws IOException {
        prober = new NetworkProber(Runnable::run, check -> command);
    }

    @AfterEach
    void end() {
        prober.close();
    }

    private CompletableFuture<Boolean> probe(Check.Type type, int port, int timeoutMillis) {
        return run(new TestCheck(type, port).timeout(timeoutMillis)).thenApply(CheckResult::isAlive);
    }

    private CompletableFuture<CheckResult> run(TestCheck check) {
        CompletableFuture<CheckResult> result = new CompletableFuture<>();
        prober.check(check.probe(LOOPBACK), result::complete);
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
            assertTrue(probe(Check.Type.TCP, server.getLocalPort(), LONG_MILLIS).join());
        }
    }

    @Test
    void failsImmediatelyWhenConnectionIsRefused() throws IOException {
        try (Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(LOOPBACK, 0)); // reserves the port without listening
            assertFalse(probe(Check.Type.TCP, bound.getLocalPort(), LONG_MILLIS * 10)
                    .join());
            assertFalse(probe(Check.Type.HTTP, bound.getLocalPort(), LONG_MILLIS * 10)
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
                    probe(Check.Type.HTTP, server.getLocalPort(), LONG_MILLIS).join());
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
                    probe(Check.Type.HTTP, server.getLocalPort(), SHORT_MILLIS).join());
            assertFalse(probe(Check.Type.UDP, datagrams.getLocalPort(), SHORT_MILLIS)
                    .join());
        }
    }

    @Test
    void acceptsAnyUdpResponse() throws IOException {
        try (DatagramSocket server = new DatagramSocket(0, LOOPBACK)) {
            CompletableFuture<Boolean> result = probe(Check.Type.UDP, server.getLocalPort(), LONG_MILLIS);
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
            assertFalse(probe(Check.Type.UDP, other.getLocalPort(), LONG_MILLIS * 10)
                    .join());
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
        assertTrue(probe(Check.Type.ICMP, 0, LONG_MILLIS).join());
    }

    /** A check that fails immediately is not reported again at its timeout. */
    @Test
    void reportsEachResultOnce() throws IOException {
        List<Boolean> results = new CopyOnWriteArrayList<>();
        try (ServerSocket silent = server();
                Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(LOOPBACK, 0));
            prober.check(
                    new TestCheck(Check.Type.TCP, bound.getLocalPort())
                            .timeout(SHORT_MILLIS)
                            .probe(LOOPBACK),
                    result -> results.add(result.isAlive()));
            assertFalse(probe(Check.Type.HTTP, silent.getLocalPort(), 2 * SHORT_MILLIS)
                    .join());
        }
        assertEquals(List.of(false), results);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "HTTP/1.1 200 OK~~all is well | ''",
                "HTTP/1.1 103 Early Hints~Link: a~~HTTP/1.1 200 OK~~is well | ''",
                "HTTP/1.1 200 OK~Transfer-Encoding: chunked~~4~is w~3;x=y~ell~0~~ | ''",
                "HTTP/1.1 200 OK~Reason: is well~~is ill | the body lacks the expected content",
                "HTTP/1.1 404 Not Found~~is well | HTTP status 404"
            })
    void searchesBody(String response, String failure) throws IOException {
        try (ServerSocket server = server()) {
            CompletableFuture<List<String>> request = serve(server, response.replace("~", "\r\n"));
            TestCheck check = new TestCheck(Check.Type.HTTP, server.getLocalPort())
                    .host("example.com")
                    .expect("is well");
            assertEquals(failure, run(check).join().detail());
            assertEquals("Host: example.com", request.join().get(1));
        }
    }

    @Test
    void checksHttps(@TempDir Path directory) throws Exception {
        try (TestServers servers = new TestServers(LOOPBACK)) {
            TestCheck check = new TestCheck(Check.Type.HTTPS, servers.https(directory)).host("www.example.com");
            assertEquals(
                    CheckResult.PASSED,
                    run(check.expect("server name www.example.com")).join());
            assertEquals(
                    "the body lacks the expected content",
                    run(check.expect("something else")).join().detail());
            String untrusted = run(check.expect("").verify()).join().detail();
            assertTrue(untrusted.startsWith("TLS failed: "), untrusted);
            assertFalse(run(new TestCheck(Check.Type.HTTPS, servers.http()).timeout(SHORT_MILLIS))
                    .join()
                    .isAlive());
        }
    }

    /** Responds to one datagram, and returns it. */
    private static byte[] respond(DatagramSocket server, UnaryOperator<byte[]> responder) throws IOException {
        DatagramPacket request = new DatagramPacket(new byte[512], 512);
        server.setSoTimeout(LONG_MILLIS);
        server.receive(request);
        byte[] received = Arrays.copyOf(request.getData(), request.getLength());
        byte[] response = responder.apply(received.clone());
        server.send(new DatagramPacket(response, response.length, request.getSocketAddress()));
        return received;
    }

    @ParameterizedTest
    @CsvSource({"0x8180, ''", "0x8182, DNS error SERVFAIL", "0x0100, the response is not DNS"})
    void checksDns(int flags, String failure) throws IOException {
        try (DatagramSocket server = new DatagramSocket(0, LOOPBACK)) {
            CompletableFuture<CheckResult> result = run(new TestCheck(Check.Type.DNS, server.getLocalPort()));
            byte[] query = respond(
                    server,
                    bytes -> ByteBuffer.wrap(bytes).putShort(2, (short) flags).array());
            assertEquals(
                    "01000001000000000000" + "0161026263000001" + "0001",
                    HexFormat.of().formatHex(query, 2, query.length));
            assertEquals(failure, result.join().detail());
        }
    }

    @ParameterizedTest
    @CsvSource({"pong, true", "nope, false"})
    void sendsPayloadAndSearchesResponse(String response, boolean isAlive) throws IOException {
        try (DatagramSocket server = new DatagramSocket(0, LOOPBACK)) {
            CompletableFuture<CheckResult> result = run(new TestCheck(Check.Type.UDP, server.getLocalPort())
                    .send("\377ping")
                    .expect("ong"));
            byte[] request = respond(server, bytes -> response.getBytes(StandardCharsets.US_ASCII));
            assertEquals("ff70696e67", HexFormat.of().formatHex(request));
            assertEquals(isAlive, result.join().isAlive());
        }
    }

    @Test
    void runsCommandWithBackendInEnvironment(@TempDir Path directory) throws IOException {
        TestCheck check = new TestCheck(Check.Type.COMMAND, 8080);
        assertEquals(
                "set maglev.command.web in this node's corosync.conf",
                run(check).join().detail());
        Path script =
                Files.writeString(directory.resolve("check"), "test \"$CAROUSEL_BACKEND:$CAROUSEL_PORT\" = \"$1\"");
        command = "sh " + script + " 127.0.0.1:8080";
        assertEquals(CheckResult.PASSED, run(check).join());
        command = "sh " + script + " other";
        assertEquals("the command exited with status 1", run(check).join().detail());
        for (String unusable : List.of(directory.resolve("absent").toString(), "env " + directory.resolve("absent"))) {
            command = unusable;
            assertEquals(CheckResult.Outcome.UNAVAILABLE, run(check).join().outcome(), unusable);
        }
        command = "sleep 600";
        assertEquals(
                "the command did not exit within 200 ms and was killed",
                run(check.timeout(SHORT_MILLIS)).join().detail());
    }
}
