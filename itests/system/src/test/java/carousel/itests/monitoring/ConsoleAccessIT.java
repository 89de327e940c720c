package carousel.itests.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Clients;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console's access control, and its handling of invalid settings and requests. */
class ConsoleAccessIT {
    private static final String STOP = "{\"kind\": \"STOP_NODE\", \"node\": 1, \"subject\": \"\"}";
    private static final Pattern START =
            Pattern.compile("(The console is at|The web console is not available on this node:) (.*)\n");

    @TempDir
    static Path directory;

    private static NodeProcess node;
    private HttpClient client = HttpClient.newHttpClient();
    private String url;

    @BeforeAll
    static void start() throws Exception {
        node = new NodeProcess(Path.of(System.getProperty("full.dir")), directory.resolve("node"), List.of());
        Await.until("the console has started", () -> !starts().isEmpty());
    }

    @AfterAll
    static void stop() throws InterruptedException {
        assertEquals(0, node.stop(), node::log);
        assertFalse(node.log().contains("Exception"), node::log);
    }

    private static List<String> starts() {
        return START.matcher(node.log()).results().map(line -> line.group(2)).toList();
    }

    /** Writes the settings, and returns the console's URL or the reason why it did not start. */
    private static String configure(String settings) throws Exception {
        int known = starts().size();
        // The node must never read a half-written file, because the next start in its log would be mistaken for this.
        Files.move(
                Files.writeString(Files.createTempFile(directory, "next", null), settings),
                directory.resolve("node/etc/carousel.console.cfg"),
                StandardCopyOption.ATOMIC_MOVE);
        Await.until("the settings are applied", () -> starts().size() > known);
        return starts().get(known);
    }

    /** Returns the response's status and body. Sends a GET if the request body is empty. */
    private String call(String path, String token, String body, String... header) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .header("Content-Type", "application/json")
                .header("Authorization", "Bearer " + token);
        if (header.length > 0) {
            request.setHeader(header[0], header[1]);
        }
        if (!body.isEmpty()) {
            request.POST(BodyPublishers.ofString(body));
        }
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private String query(String token, String topic) throws Exception {
        return call("api/query", token, "{\"node\": 1, \"topic\": \"" + topic + "\"}");
    }

    private String logIn(String credentials) throws Exception {
        String response = call("api/login", "", credentials);
        assertHas("200 ", response);
        return response.replaceAll(".*:\"|\"}", "");
    }

    private String operator() throws Exception {
        return logIn("{\"ticket\": \"" + node.shell("console").replaceAll(".*=", "") + "\"}");
    }

    private static void assertHas(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    private static boolean hasJettyThreads() {
        for (File task : new File("/proc/" + node.pid() + "/task").listFiles()) {
            try {
                if (Files.readString(task.toPath().resolve("comm")).startsWith("qtp")) {
                    return true;
                }
            } catch (IOException exited) {
                // The thread has just exited.
            }
        }
        return false;
    }

    @Test
    void jettyStartsForTheFirstRequest() throws Exception {
        url = configure("http.port = 0\nhttp.address = 127.0.0.1\nanonymous = true\n");
        Await.until("no Jetty runs", () -> !hasJettyThreads());
        assertHas("200 ", call("", "", ""));
        assertTrue(hasJettyThreads());
    }

    /** By default, Felix HTTP would open a port on all interfaces. */
    @Test
    void nodeListensOnlyOnLoopback() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/ss")), "skipped: ss (iproute2) is missing");
        configure("http.port = 0\nanonymous = true\nhttp.enabled = true\n");
        List<String> sockets = ProgramRun.of(directory, List.of("ss", "-Hltnp"))
                .output()
                .lines()
                .filter(line -> line.contains("pid=" + node.pid() + ","))
                .toList();
        assertFalse(sockets.isEmpty());
        sockets.forEach(socket -> assertHas("127.0.0.1", socket));
    }

    @Test
    void showsNothingWithoutALoginByDefault() throws Exception {
        url = configure("http.port = 0\n");
        for (String token : List.of("", "guessed")) {
            assertHas("401 ", call("api/user", token, ""));
            assertHas("401 ", call("api/views", token, ""));
            assertHas("401 ", call("api/details", token, "1"));
            assertHas("401 ", call("api/incident", token, ""));
            for (String topic : List.of("PROCESS", "CLIENTS", "GROUPS", "APPLICATIONS", "SATELLITES", "BALANCER")) {
                assertHas("401 ", query(token, topic));
            }
        }
        String link = node.shell("console");
        assertHas(url + "#ticket=", link);
        String ticket = link.replaceAll(".*=", "");
        assertHas("200 {\"data", query(logIn("{\"ticket\": \"" + ticket + "\"}"), "GROUPS"));
        assertFalse(node.log().contains(ticket), "no ticket is logged");
    }

    @Test
    void actionsRequireAnOperatorAndTheSameOrigin() throws Exception {
        node.shell("cmapctl -s logging.debug str on");
        List<String> made = node.shell("console user guest viewer").lines().toList();
        url = configure("\ufeffhttp.port = 0 \r\nanonymous = true\r\n" + made.get(2) + "\r\n");
        String viewer =
                logIn("{\"name\": \"guest\", \"password\": \"" + made.get(0).replace("Password: ", "") + "\"}");
        String operator = operator();
        String action = "{\"act\": " + STOP + ", \"forecast\": "
                + call("api/forecast", operator, STOP).substring(4) + "}";
        for (String topic : List.of("APPLICATIONS", "SATELLITES", "BALANCER", "LOG", "CONFIGURATION")) {
            assertHas("200 {\"data", query(operator, topic));
        }
        for (String token : List.of("", viewer)) {
            assertHas("200 {\"bundles", call("api/details", token, "1"));
            assertHas("200 {\"data", query(token, "PROCESS"));
            assertHas("403 ", query(token, "LOG"));
            assertHas("403 ", query(token, "CONFIGURATION"));
            assertHas("400 ", query(token, "UNKNOWN"));
            assertHas("403 ", call("api/act", token, action));
            assertHas("403 ", call("api/forecast", token, STOP));
            assertHas("403 ", call("api/progress", token, "\"id\""));
            assertHas("403 ", call("api/incident", token, "{}"));
            assertHas("403 ", call("api/incident", token, ""));
        }
        assertHas("403 ", call("api/act", operator, action, "Origin", "http://other.example"));
        assertHas("403 ", call("api/user", "", "", "Sec-Fetch-Site", "cross-site"));
        assertHas("415 ", call("api/act", operator, action, "Content-Type", "text/plain"));
        assertHas("400 ", call("api/act", operator, "{\"act\": " + STOP + "}"));
        assertHas("413 ", call("api/login", "", " ".repeat(9000)));
        assertHas("404 ", call("META-INF/MANIFEST.MF", "", ""));
        assertHas(
                "could not restart it",
                call("api/forecast", operator, STOP.replace("NODE", "BUNDLE").replace("\"\"", "\"0\"")));
        try (Socket socket = get("/", "other.example")) {
            assertHas("403", status(socket));
        }
        call("api/logout", operator, "{}");
        assertHas("401 ", call("api/act", operator, action));
        node.shell("cmapctl -s logging.debug str off");
        assertHas("Login of guest from 127.0.0.1", node.log());
        assertFalse(node.log().contains(viewer), "no token is logged");
    }

    /** Lists TCP sockets with their processes, one per line. */
    private static String ss(String filter) throws Exception {
        Process ss = new ProcessBuilder(("ss -Hntp " + filter).split(" ", -1)).start();
        String lines = new String(ss.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, ss.waitFor());
        return lines;
    }

    @Test
    void nothingListensBeyondLoopback() throws Exception {
        configure("http.enabled = true\nhttp.port = 0\n");
        List<String> own = ss("-l").lines()
                .filter(line -> line.contains("pid=" + node.pid() + ","))
                .toList();
        assertFalse(own.isEmpty());
        own.forEach(line -> assertHas("127.0.0.1", line));
    }

    private Socket get(String path, String host) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), URI.create(url).getPort());
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n").getBytes(UTF_8));
        return socket;
    }

    private static String status(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), UTF_8);
    }

    @Test
    void pagesAndConnectionsAreBounded() throws Exception {
        url = configure("anonymous = true\nhttp.port = 0\nhttp.address = 127.0.0.1\nhttp.enabled = true\n");
        List<Socket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < 32) {
                sockets.add(get("/api/views", "localhost"));
            }
            for (Socket page : sockets) {
                assertHas("200", status(page));
            }
            while (sockets.size() < 260) {
                sockets.add(get("/api/views", "localhost"));
                assertHas("429", status(sockets.get(sockets.size() - 1)));
            }
            String held = ss("state established sport = :" + URI.create(url).getPort());
            assertTrue(held.lines().count() <= 256, "idle ones were closed to make room");
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void portInUseDisablesOnlyTheWebServer() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertHas("Address already in use", configure("http.port = " + taken.getLocalPort()));
        }
        assertHas("Nodes: node1\nchange-1.svg", node.shell("incident a.zip"));
        assertHas(
                "already exists",
                assertThrows(IOException.class, () -> node.shell("incident a.zip"))
                        .getMessage());
        assertHas(
                "No such file or directory",
                assertThrows(IOException.class, () -> node.shell("incident none/a.zip"))
                        .getMessage());
    }

    @Test
    void commandsPrintJsonAndRejectInvalidArguments() throws Exception {
        url = configure("http.port = 0\nhttp.address = 127.0.0.1\n");
        assertHas("\"url\": \"" + url + "\"", node.shell("console url --json"));
        assertHas("\"url\": \"" + url + "#ticket=", node.shell("console --json"));
        assertHas("\"setting\": \"user.ann = viewer:", node.shell("console user ann viewer --json"));
        assertHas("\"nodes\": [\"node1\"]", node.shell("incident --json"));
        for (String line : List.of("console user ann root", "console login a/b", "console other", "incident a b")) {
            assertHas(
                    "; see ",
                    assertThrows(IOException.class, () -> node.shell(line)).getMessage());
        }
    }

    @Test
    void tlsAndLoginProtectAllEndpoints() throws Exception {
        Path keystore = directory.resolve("node/etc/console.p12");
        List<String> keytool = new ArrayList<>(
                List.of(System.getProperty("java.home") + "/bin/keytool", "-keystore", keystore.toString()));
        keytool.addAll(List.of("-genkeypair -startdate -9d -validity 10 -keyalg EC".split(" ", -1)));
        keytool.addAll(List.of("-storepass changeit -dname CN=node1 -ext san=ip:127.0.0.1".split(" ", -1)));
        assertEquals(0, new ProcessBuilder(keytool).start().waitFor());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(KeyStore.getInstance(keystore.toFile(), "changeit".toCharArray()));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        client = HttpClient.newBuilder().sslContext(tls).build();

        String settings = "http.port = 0\ntls.keystore = console.p12\ntls.password = ";
        assertHas("password was incorrect", configure(settings + "wrong"));
        url = configure(settings + "changeit");
        assertHas("https://", url);
        assertHas("200 <!doctype", call("", "", ""));
        assertHas("401 ", call("api/details", "", "1"));
        assertHas("401 ", query("", "PROCESS"));
        Await.until(
                "the node warns about the certificate",
                () -> node.log().contains("The console's certificate expires at"));
        node.awaitProblem("The certificate of the console expires at");
        assertHas("401 ", call("api/views", "", ""));
        assertHas("200 {\"bundles", call("api/details", operator(), "1"));
        for (String host : List.of("localhost", "node1", "other.example")) {
            try (Socket socket = tls.getSocketFactory()
                    .createSocket(
                            InetAddress.getLoopbackAddress(), URI.create(url).getPort())) {
                socket.getOutputStream().write(("GET / HTTP/1.1\r\nHost: " + host + "\r\n\r\n").getBytes(UTF_8));
                assertHas(host.equals("other.example") ? "403" : "200", status(socket));
            }
        }
    }

    private String previewOfStop(String operator, String bundle) throws Exception {
        String id =
                node.shell("lb -s").replaceAll("(?s).*\n *(\\d+)\\|[^\n]*\\|" + Pattern.quote(bundle) + " .*", "$1");
        return call("api/forecast", operator, "{\"kind\": \"STOP_BUNDLE\", \"node\": 1, \"subject\": \"" + id + "\"}");
    }

    @Test
    void stoppingABundleThatClientsNeedWarnsAndNamesThem() throws Exception {
        Optional<String> missing = Clients.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        url = configure("http.port = 0\nanonymous = true\n");
        String operator = operator();
        try (BackgroundRun client =
                new BackgroundRun(directory, List.of("stdbuf", "-oL", "corosync-quorumtool", "-m"))) {
            client.awaitText("Quorum information");
            for (String bundle : List.of(
                    "carousel.ipc", "carousel.service.cfg", "carousel.service.cmap", "carousel.service.quorum")) {
                String preview = previewOfStop(operator, bundle);
                assertHas("\"danger\":true", preview);
                assertHas("Clients that lose their connections: corosync-quorum.", preview);
            }
            for (String bundle : List.of("carousel.service.mon", "carousel.service.sam")) {
                assertHas("\"danger\":true", previewOfStop(operator, bundle));
            }
        }
        assertHas("and so do carousel.ipc", previewOfStop(operator, "carousel.service.cfg"));
        // A stopped library still exports its packages.
        for (String bundle : List.of("carousel.metrics", "carousel.service.notify", "com.sun.jna", "io.netty.buffer")) {
            assertHas("\"danger\":false", previewOfStop(operator, bundle));
        }
    }
}
