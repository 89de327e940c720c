package carousel.launcher.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.launcher.shell.MonitoringCheck.Result;
import carousel.text.ShellFrame;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MonitoringCheckTest {
    private static final Result SILENT = new Result(2, "CAROUSEL CRITICAL - The node did not respond within 1 s.\n");

    @TempDir
    Path state;

    private MonitoringCheck check(String... arguments) {
        return Objects.requireNonNull(
                MonitoringCheck.of(new ShellRequest(state, null, "cluster", List.of(arguments), false, false)));
    }

    private @Nullable MonitoringCheck ofLine(String line) {
        return MonitoringCheck.of(new ShellRequest(state, line, null, List.of(), false, false));
    }

    private Result against(FakeShell.Script script) throws IOException {
        FakeShell shell = new FakeShell(state, script);
        try (shell) {
            return check("status", "--check").run();
        }
    }

    private static void awaitCommand(SocketChannel client) throws IOException {
        client.read(ByteBuffer.allocate(1024));
    }

    @Test
    void passesOnTheResultOfTheNode() throws IOException {
        assertEquals(new Result(1, "CAROUSEL WARNING - Slow.\n"), against(client -> {
            awaitCommand(client);
            FakeShell.send(client, ShellFrame.OUTPUT, "CAROUSEL WARNING - Slow.\n");
            FakeShell.sendStatus(client, 1);
        }));
    }

    @Test
    void aRejectedCommandIsUnknown() throws IOException {
        Result result = against(client -> {
            awaitCommand(client);
            FakeShell.sendStatus(client, 1);
        });
        assertEquals(3, result.status());
    }

    @Test
    void aNodeThatDiesDuringTheCheckIsCritical() throws IOException {
        assertEquals(2, against(MonitoringCheckTest::awaitCommand).status());
    }

    @Test
    void anAbsentNodeIsCritical() {
        assertEquals(
                new Result(2, "CAROUSEL CRITICAL - The node is not running.\n"),
                check("--check").run());
        assertEquals(
                new Result(2, "{\"check\": \"CRITICAL\", \"summary\": \"The node is not running.\"}\n"),
                check("--check", "--json").run());
    }

    @Test
    void aFrozenNodeIsCriticalAndSoIsTheSocketThatItLeaves() throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(state.resolve("shell.sock")));
            assertEquals(SILENT, check("--check").run(1000));
        }
        assertEquals(2, check("--check").run().status());
    }

    @Test
    void aNodeThatAcceptsButNeverAnswersIsCritical() throws IOException {
        FakeShell shell = new FakeShell(state, client -> {
            ByteBuffer ignored = ByteBuffer.allocate(1024);
            while (client.read(ignored) >= 0) {
                ignored.clear();
            }
        });
        try (shell) {
            assertEquals(SILENT, check("--check").run(1000));
        }
    }

    @Test
    void recognisesALineThatIsOnlyTheCheck() {
        assertNotNull(ofLine(" carousel:cluster  status --check "));
        assertNull(ofLine("cluster status --check | grep OK"));
        assertNull(ofLine("cluster status"));
    }
}
