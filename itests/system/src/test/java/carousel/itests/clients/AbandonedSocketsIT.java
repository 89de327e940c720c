package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any local user can connect to the sockets for C clients, and then send nothing. */
class AbandonedSocketsIT {
    private static final String CLIENT = """
            import socket, subprocess
            def connect():
                client = socket.socket(socket.AF_UNIX)
                client.connect(b"\\0cpg".ljust(108, b"\\0"))
                return client
            def is_closed(client, seconds):
                client.settimeout(seconds)
                try:
                    return client.recv(1) == b""
                except OSError:
                    return False
            clients = [connect() for _ in range(300)]
            print("tool:", subprocess.run(["corosync-cpgtool"], stdout=subprocess.DEVNULL).returncode)
            print("at most 256 open:", sum(not is_closed(client, 0) for client in clients) <= 256)
            print("all closed:", all(is_closed(client, 40) for client in clients))
            """;

    @Test
    void closesSilentSocketsAndStillServesClients(@TempDir Path directory) throws Exception {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        NamespaceRing ring = NamespaceRing.prepared(directory, 0, 1, (places, id) -> {});
        try {
            List<String> command = new ArrayList<>(ring.cluster().inside(1));
            command.addAll(List.of("python3", "-c", CLIENT));
            assertEquals(
                    new ProgramRun(0, "tool: 0\nat most 256 open: True\nall closed: True\n", ""),
                    ProgramRun.of(directory, command));
        } finally {
            ring.close();
        }
    }
}
