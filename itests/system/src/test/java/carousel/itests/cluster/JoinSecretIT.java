package carousel.itests.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.ProgramRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Joins machines to a cluster with satellites. Each has its own directory at the path of the join secret. */
class JoinSecretIT {
    private static final String SECRET = "a secret for this test\n".repeat(16);

    @TempDir
    Path directory;

    private ManagedCluster cluster;

    @BeforeEach
    void create() {
        cluster = new ManagedCluster(Path.of(System.getProperty("full.dir")), directory);
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.close();
    }

    @Test
    void joinBringsTheSecretToAServerButNotToAWitness() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: needs root");
        List<String> joins = cluster.init();
        Path secrets = Files.createDirectory(directory.resolve("secrets"));
        Path secret = Files.writeString(secrets.resolve("join.secret"), SECRET);
        Path file = Files.writeString(
                directory.resolve("new.conf"),
                Files.readString(cluster.configuration(1))
                        + "satellites {\nsecretfile: %s\nedge {\nnodeid: 1001\naddress: 127.0.0.21\n}\n}\n"
                                .formatted(secret));
        cluster.run(1, "apply " + file);
        Await.until(
                "the status counts the satellite",
                () -> cluster.run(1, "status").contains("\nSatellites: 0 of 1 connected.\n"));

        Path copy = join(2, joins.get(0), secrets).resolve("join.secret");
        assertEquals(SECRET, Files.readString(copy));
        assertEquals("r--------", PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)));
        assertFalse(Files.exists(join(3, joins.get(1) + " --witness", secrets).resolve("join.secret")));
        assertFalse(cluster.logs().contains("a secret for this test"));
    }

    /** Runs the command with an empty directory instead of {@code secrets}, and returns that directory. */
    private Path join(int id, String command, Path secrets) throws Exception {
        Path own = Files.createDirectory(directory.resolve("secrets" + id));
        String script = "mount --bind '%s' '%s' && exec \"$@\"".formatted(own, secrets);
        ProgramRun run = cluster.setUp(List.of("unshare", "--mount", "sh", "-c", script, "sh"), id, command);
        assertEquals(0, run.status(), run::toString);
        assertFalse(run.output().contains("Warning"), run::toString);
        return own;
    }
}
