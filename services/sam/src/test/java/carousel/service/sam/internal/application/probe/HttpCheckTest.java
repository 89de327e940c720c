package carousel.service.sam.internal.application.probe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.common.process.Program;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpCheckTest {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final HttpServer server = HttpServer.create(ANY_PORT, 0);

    /** The credentials of each request, with one character for each byte. */
    private final List<String> received = new CopyOnWriteArrayList<>();

    HttpCheckTest() throws IOException {
        server.createContext("/", exchange -> {
            String header = exchange.getRequestHeaders().getFirst("Authorization");
            received.add(
                    header == null
                            ? "none"
                            : new String(Base64.getDecoder().decode(header.substring("Basic ".length())), ISO_8859_1));
            exchange.getResponseHeaders().add("Location", "/200");
            exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"test\"");
            exchange.sendResponseHeaders(
                    Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    private String check(String userInfo, int status) throws IOException {
        return HttpCheck.run(
                URI.create("http://" + userInfo + "127.0.0.1:"
                        + server.getAddress().getPort() + "/" + status),
                TIMEOUT_MILLIS);
    }

    @ParameterizedTest
    @CsvSource({
        "'', none",
        "user:secret@, user:secret",
        "user@, user:",
        "user:@, user:",
        ":token@, :token",
        "a%40b:p%2F%25+:x@, a@b:p/%+:x",
        "user:\u00e4%C3%A4@, user:\u00c3\u00a4\u00c3\u00a4",
        "user:%E4@, user:\u00e4"
    })
    void sendsTheCredentialsOfTheUrl(String userInfo, String expected) throws IOException {
        assertEquals("", check(userInfo, 200));
        assertEquals(List.of(expected), received);
    }

    @Test
    void reportsTheStatusAndFollowsNoRedirect() throws IOException {
        assertEquals("HTTP status 401", check("user:secret@", 401));
        assertEquals("HTTP status 302, and redirects are not followed", check("user:secret@", 302));
        assertEquals(2, received.size());
    }

    @Test
    void reportsATimeoutAndARefusedConnection() throws IOException {
        URI url;
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            url = URI.create("http://user:secret@127.0.0.1:" + silent.getLocalPort());
            assertEquals("timeout after 100 ms", HttpCheck.run(url, 100));
        }
        assertEquals("connection refused", HttpCheck.run(url, TIMEOUT_MILLIS));
    }

    @Test
    void reportsAnUntrustedCertificate(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("server.p12");
        List<String> keytool = new ArrayList<>(
                List.of(System.getProperty("java.home") + "/bin/keytool", "-keystore", store.toString()));
        keytool.addAll(List.of("-genkeypair -keyalg EC -dname CN=test -storepass password".split(" ")));
        assertEquals(
                0, Program.of(keytool).run(Duration.ofMillis(TIMEOUT_MILLIS)).status());
        char[] password = "password".toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(store.toFile(), password), password);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        HttpsServer secure = HttpsServer.create(ANY_PORT, 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(tls));
        secure.start();
        try {
            assertEquals(
                    "the TLS certificate is not trusted, has expired or does not name the host",
                    HttpCheck.run(
                            URI.create(
                                    "https://127.0.0.1:" + secure.getAddress().getPort()),
                            TIMEOUT_MILLIS));
        } finally {
            secure.stop(0);
        }
    }
}
