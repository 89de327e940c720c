package carousel.itests.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.ProgramRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command that {@code cluster token} prints works in a shell, and its token is in no process's arguments. */
class PrintedCommandIT {
    @TempDir
    Path directory;

    @Test
    void joinsAndAdoptsWithoutTheTokenInAnArgument() throws Exception {
        ManagedCluster cluster = new ManagedCluster(directory);
        try {
            cluster.init();
            paste(printed(cluster) + " -c " + cluster.configuration(2) + " --name node2 --address 127.0.0.2");
            cluster.start(2);
            cluster.awaitAgreement(1, 2);

            assertEquals(0, cluster.node(2).stop());
            Files.delete(cluster.configuration(2).resolveSibling("carousel-cluster/state"));
            cluster.node(2).restart();
            cluster.node(2).awaitMembers(1, 2);
            cluster.assertFails(2, "adopt 127.0.0.1 -", "Standard input is not available");
            paste(printed(cluster).replace("join", "--state " + cluster.node(2).state() + " adopt"));
            cluster.awaitAgreement(1, 2);
        } finally {
            cluster.close();
        }
    }

    private static String printed(ManagedCluster cluster) throws Exception {
        return cluster.run(1, "token")
                .lines()
                .filter(line -> line.contains("CRSL1-"))
                .findFirst()
                .orElseThrow();
    }

    /** Runs the line after a program that, like sudo, starts its arguments. That program records them. */
    private void paste(String line) throws Exception {
        Path recorder = Files.writeString(directory.resolve("recorder"), """
                echo "$@" > "$0.arguments"
                exec "$@"
                """);
        Path script = Files.writeString(
                directory.resolve("script"),
                "PATH=" + System.getProperty("standard.dir") + "/bin:$PATH\nsh " + recorder + " " + line + "\n");
        ProgramRun run = ProgramRun.of(directory, List.of("bash", script.toString()));
        assertEquals(0, run.status(), run::toString);
        String arguments = Files.readString(directory.resolve("recorder.arguments"));
        assertTrue(arguments.startsWith("carousel cluster "), arguments);
        assertFalse(arguments.contains("CRSL1-"), arguments);
    }
}
