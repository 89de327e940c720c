package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The virtual network between a daemon with libnozzle, node 1, and a Carousel node. */
class NozzleIT {
    private static final int STREAM_BYTES = 20_000_000;

    /** Accepts one connection and responds with the number of bytes received. */
    private static final String SERVER = """
            import socket, sys
            server = socket.create_server((sys.argv[1], 7000), family=socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET)
            connection = server.accept()[0]
            total = 0
            while data := connection.recv(65536):
                total += len(data)
            connection.sendall(str(total).encode())
            """;

    private static final String CLIENT = """
            import socket, sys, time
            for attempt in range(300):
                try:
                    connection = socket.create_connection((sys.argv[1], 7000), 1)
                    break
                except OSError:
                    time.sleep(0.1)
            connection.settimeout(30)
            connection.sendall(bytes(int(sys.argv[2])))
            connection.shutdown(socket.SHUT_WR)
            print(connection.recv(100).decode())
            """;

    @TempDir
    Path directory;

    private NamespaceRing ring;

    @AfterEach
    void close() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    private static void section(NamespaceRing ring, int id, String text) throws IOException {
        Path file = ring.configuration(id);
        String before = Files.readString(file).replaceAll("(?s)\nnozzle \\{.*", "");
        Files.writeString(file, before + text);
    }

    private void reload(String section) throws IOException {
        section(ring, 1, section);
        section(ring, 2, section);
        ring.node(2).shell("carousel:reload");
    }

    /** Sends a TCP stream between two nodes. Its first frames also resolve the peer's MAC address. */
    private void assertStream(int from, int to, String address) throws IOException, InterruptedException {
        List<String> server = new ArrayList<>(ring.cluster().inside(to));
        server.addAll(List.of("python3", "-c", SERVER, address));
        Await.until("node " + to + " has " + address, () -> addresses(to).contains(address));
        Process listening = new ProcessBuilder(server)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("server.log").toFile())
                .redirectInput(new File("/dev/null"))
                .start();
        try {
            String response = ring.cluster()
                    .run(
                            "exec",
                            Integer.toString(from),
                            "python3",
                            "-c",
                            CLIENT,
                            address,
                            Integer.toString(STREAM_BYTES));
            assertEquals(
                    Integer.toString(STREAM_BYTES),
                    response.strip(),
                    Files.readString(directory.resolve("server.log")));
        } finally {
            listening.destroy();
        }
    }

    private String addresses(int id) throws IOException, InterruptedException {
        return ring.cluster().run("exec", Integer.toString(id), "ip", "-o", "address", "show");
    }

    @Test
    void carriesTrafficAndIsRenamedAndRemovedByReloads() throws Exception {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        String first = "\nnozzle {\n\tname: noz0\n\tipaddr: 10.9.0.0\n\tipprefix: 24\n}\n";
        ring = NamespaceRing.prepared(directory, 1, 1, (made, id) -> section(made, id, first));
        assertStream(1, 2, "10.9.0.2");
        assertStream(2, 1, "10.9.0.1");
        reload("\nnozzle {\n\tname: noz1\n\tipaddr: fd00:9::\n\tipprefix: 64\n}\n");
        assertStream(1, 2, "fd00:9::2");
        assertStream(2, 1, "fd00:9::1");
        reload("\n");
        for (int id = 1; id <= 2; id++) {
            int node = id;
            Await.until("no interface on node " + id, () -> !addresses(node).contains("noz"));
        }
    }
}
