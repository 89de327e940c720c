package carousel.itests.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.NamespaceRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reloads a file with a host name that is not in /etc/hosts, while the name server does not respond. */
class SilentNameServerIT {
    private static final Duration TOKEN = Duration.ofSeconds(1);

    /** A name server that receives queries and never responds. */
    private static final String SERVER = """
            import socket, sys
            server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            server.bind(("127.0.0.1", 53))
            print("ready", flush=True)
            while True:
                print(server.recv(4096), flush=True)
            """;

    @TempDir
    Path directory;

    private NamespaceRing ring;

    @AfterEach
    void stopAll() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    private String ringId() throws IOException {
        return ring.node(2)
                .shell("carousel:ring")
                .lines()
                .filter(line -> line.startsWith("Ring "))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void ringSurvivesAndReloadCompletes() throws Exception {
        Optional<String> missing = NamespaceRing.missing(0);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring = new NamespaceRing(directory, 0, 2, "--token", Long.toString(TOKEN.toMillis()));
        Path resolver = Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
        ring.cluster().run("exec", "2", "mount", "--bind", resolver.toString(), "/etc/resolv.conf");
        List<String> server = new ArrayList<>(ring.cluster().inside(2));
        server.addAll(List.of("python3", "-c", SERVER));
        try (BackgroundRun silent = new BackgroundRun(directory, server)) {
            silent.awaitText("ready");
            String before = ringId();
            Path file = ring.configuration(2);
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replace(
                                    "nodelist {",
                                    "nodelist {\n node {\n  nodeid: 9\n  name: nine\n  ring0_addr: nine.example\n }\n"));
            long begin = System.nanoTime();
            ring.node(2).shell("carousel:reload");
            Duration waited = Duration.ofNanos(System.nanoTime() - begin);
            String warning = "'nine.example' is not in /etc/hosts, and no name server responds";
            Await.until(warning, () -> ring.log(2).contains(warning));
            assertTrue(silent.output().contains("nine"), "the server was asked");
            assertTrue(waited.compareTo(TOKEN.multipliedBy(3)) > 0, () -> "answered after " + waited);
            assertEquals(before, ringId(), "no token was lost meanwhile");
        }
    }
}
