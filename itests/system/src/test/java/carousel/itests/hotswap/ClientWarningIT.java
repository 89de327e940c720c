package carousel.itests.hotswap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Clients;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ShellConnection;
import carousel.itests.fixture.SingleNodeCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the shell's warning with what then happens to a real client of the service cmap. */
class ClientWarningIT {
    private static final Path CAROUSEL = Path.of(System.getProperty("standard.dir"), "bin/carousel");

    @TempDir
    static Path directory;

    private static NodeProcess node;

    private BackgroundRun client;
    private String warning;

    @BeforeAll
    static void startNode() throws Exception {
        Optional<String> missing = Clients.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        node = SingleNodeCluster.start(directory, "");
    }

    @AfterAll
    static void stopNode() throws InterruptedException {
        if (node != null) {
            node.close();
        }
    }

    @BeforeEach
    void connectClient() throws Exception {
        node.awaitMembers(1);
        Await.until("the node serves cmap", () -> {
            try (BackgroundRun query = new BackgroundRun(directory, List.of("corosync-cmapctl", "totem.version"))) {
                return query.end().status() == 0;
            }
        });
        client = new BackgroundRun(directory, List.of("stdbuf", "-oL", "corosync-cmapctl", "-t", "example"));
        client.awaitText("to finish\n");
        // The kernel keeps 15 bytes of a program's name.
        warning = "Warning: This disconnects these C clients: corosync-cmapct (PID "
                + client.handle().pid() + ").";
    }

    @AfterEach
    void stopClient() throws InterruptedException {
        client.close();
        Await.until("the node has closed the connection", () -> !isConnected());
    }

    private boolean isConnected() throws IOException {
        return node.shell("cmapctl -m stats stats.ipcs.")
                .contains("." + client.handle().pid() + ".");
    }

    @ParameterizedTest
    @CsvSource({
        "bundle:restart carousel.ipc,            true",
        "bundle:update carousel.service.cmap,    true",
        "bundle:refresh carousel.native,         true",
        "bundle:restart carousel.totem,          true",
        "bundle:restart carousel.service.cpg,    false",
        "bundle:update carousel.transport.udp,   false",
        "bundle:restart com.sun.jna,             false",
        "bundle:restart io.netty.buffer,         false",
        "bundle:restart carousel.config,         false",
        "bundle:restart carousel.crypto.jce,     false"
    })
    void warnsAScriptExactlyIfTheClientIsDisconnected(String command, boolean disconnects) throws Exception {
        try (ShellConnection shell = new ShellConnection(node.state())) {
            assertEquals(new ShellConnection.Result(0, "", disconnects ? warning + "\n" : ""), shell.execute(command));
        }
        node.awaitMembers(1);
        assertEquals(!disconnects, isConnected());
    }

    @Test
    void interactiveShellAsksFirst() throws Exception {
        try (BackgroundRun terminal = onTerminal("")) {
            terminal.awaitText("Ctrl-D");
            terminal.writeLine("bundle:stop carousel.ipc");
            terminal.awaitText("Continue? [y/N]");
            assertTrue(terminal.output().contains(warning), terminal.output());
            terminal.writeLine("n");
            terminal.awaitText("Nothing was changed.");
            assertTrue(isConnected());

            int printed = terminal.output().length();
            terminal.writeLine("bundle:restart carousel.ipc");
            Await.until("the shell asks again", () -> terminal.output().indexOf("Continue?", printed) >= 0);
            assertTrue(isConnected());
            terminal.writeLine("y");
            Await.until("the client is disconnected", () -> !isConnected());
            assertEquals(0, terminal.end("exit").status());
        }
    }

    @Test
    void scriptOnATerminalIsNotAsked() throws Exception {
        try (BackgroundRun terminal = onTerminal("-e 'bundle:restart carousel.ipc'")) {
            assertEquals(0, terminal.end().status(), terminal.output());
            assertTrue(terminal.output().contains(warning), terminal.output());
            assertFalse(isConnected());
        }
    }

    private static BackgroundRun onTerminal(String arguments) throws IOException {
        String line = "'" + CAROUSEL + "' shell --state '" + node.state() + "' " + arguments;
        return new BackgroundRun(
                directory,
                List.of("env", "TERM=dumb", "HOME=" + directory, "script", "-q", "-e", "-f", "-c", line, "/dev/null"));
    }
}
