package carousel.service.maglev.internal.common.health;

import carousel.api.process.DaemonThreads;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** Starts servers on free ports of one address. Each method returns the port. */
final class TestServers implements AutoCloseable {
    private static final String PASSWORD = "password";

    private final InetAddress address;
    private final List<Closeable> sockets = new ArrayList<>();

    TestServers(InetAddress address) {
        this.address = address;
    }

    /** Serves a page of several TCP segments that ends with "the end". */
    int http() throws IOException {
        return serve(new ServerSocket(0, 50, address));
    }

    /** Serves the same page with a self-signed certificate, and adds the server name that the client has sent. */
    int https(Path directory) throws IOException, InterruptedException, GeneralSecurityException {
        Path file = directory.resolve("server.p12");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", file.toString()));
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=test", "-storepass", PASSWORD));
        new ProcessBuilder(command).start().waitFor();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return serve(context.getServerSocketFactory().createServerSocket(0, 50, address));
    }

    private int serve(ServerSocket server) {
        sockets.add(server);
        DaemonThreads.start("test-server", () -> {
            while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                    respond(client);
                } catch (IOException e) {
                    // Checks may reset their connections at any time.
                }
            }
        });
        return server.getLocalPort();
    }

    private static void respond(Socket client) throws IOException {
        new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.ISO_8859_1)).readLine();
        StringBuilder page = new StringBuilder("HTTP/1.1 200 OK\r\n\r\n" + "x".repeat(20_000) + "the end");
        if (client instanceof SSLSocket secure && secure.getSession() instanceof ExtendedSSLSession session) {
            session.getRequestedServerNames()
                    .forEach(name -> page.append(" server name ").append(((SNIHostName) name).getAsciiName()));
        }
        client.getOutputStream().write(page.toString().getBytes(StandardCharsets.US_ASCII));
    }

    /** Sends each datagram back. */
    int udpEcho() throws IOException {
        DatagramSocket server = new DatagramSocket(0, address);
        sockets.add(server);
        DaemonThreads.start("test-server", () -> {
            try {
                while (true) {
                    DatagramPacket packet = new DatagramPacket(new byte[2000], 2000);
                    server.receive(packet);
                    server.send(packet);
                }
            } catch (IOException e) {
                // The test has closed the socket.
            }
        });
        return server.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
