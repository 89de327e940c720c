package carousel.launcher.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunningNodesTest {
    @TempDir
    Path directory;

    @Test
    void findsListeningShellSockets() throws Exception {
        Path table = Files.writeString(directory.resolve("unix"), """
                Num       RefCount Protocol Flags    Type St Inode Path
                0000000000000000: 00000002 00000000 00010000 0001 01 15101 /var/lib/my node/shell.sock
                0000000000000000: 00000003 00000000 00000000 0001 03 15103 /var/lib/my node/shell.sock
                0000000000000000: 00000002 00000000 00010000 0001 01 15104 /run/other.sock
                0000000000000000: 00000002 00000000 00010000 0001 01 15105 @cmap
                0000000000000000: 00000002 00000000 00010000 0001 01 15106 /a/shell.sock
                """);
        assertEquals(List.of(Path.of("/a"), Path.of("/var/lib/my node")), RunningNodes.stateDirectories(table));
    }

    @Test
    void parsesTheKernelsSocketTable() throws Exception {
        try (ServerSocketChannel shell = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            shell.bind(UnixDomainSocketAddress.of(directory.resolve("shell.sock")));
            assertEquals(
                    List.of(directory),
                    RunningNodes.stateDirectories(RunningNodes.SOCKETS).stream()
                            .filter(directory::equals)
                            .toList());
        }
    }

    @Test
    void requiresStateOptionIfSeveralNodesRun() throws Exception {
        assertEquals(Path.of("/a"), RunningNodes.only(List.of(Path.of("/a"))));
        assertEquals(
                "2 nodes are running on this machine; select one with --state: /a, /b",
                assertThrows(NodeAbsentException.class, () -> RunningNodes.only(List.of(Path.of("/a"), Path.of("/b"))))
                        .getMessage());
        assertThrows(NodeAbsentException.class, () -> RunningNodes.only(List.of()));
    }
}
