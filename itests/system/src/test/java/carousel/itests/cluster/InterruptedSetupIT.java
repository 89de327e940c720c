package carousel.itests.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills {@code carousel cluster init} and {@code join} just before they replace a file. Afterwards, either the node
 * starts or the command can be repeated.
 */
@Soak.Management
class InterruptedSetupIT {
    private static final Path STRACE = Path.of("/usr/bin/strace");
    private static final int KILLED_STATUS = 128 + 9;

    /** The commands write two files for validation, the state and the key, and then corosync.conf. */
    private static final int CONFIGURATION_RENAME = 5;

    @TempDir
    Path directory;

    private ManagedCluster cluster;

    @BeforeEach
    void create() {
        cluster = new ManagedCluster(directory);
        assumeTrue(Files.isExecutable(STRACE), "skipped: needs strace");
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.close();
    }

    /** Runs a command, and kills it at its nth rename. Returns false if it finished with fewer renames. */
    private boolean killAtRename(int number, int id, String arguments) throws Exception {
        List<String> strace =
                List.of(STRACE.toString(), "-fqq", "--trace=/^rename", "--inject=/^rename:signal=KILL:when=" + number);
        ProgramRun run = cluster.setUp(strace, id, arguments);
        assertTrue(run.status() == 0 || run.status() == KILLED_STATUS, run::toString);
        return run.status() == KILLED_STATUS;
    }

    private void repeatUnlessConfigured(int id, String arguments) throws Exception {
        boolean isConfigured = Files.exists(cluster.configuration(id));
        ProgramRun run = cluster.setUp(id, arguments);
        assertEquals(isConfigured ? 1 : 0, run.status(), run::toString);
        assertEquals(isConfigured, run.errors().contains("Start its node"), run::toString);
    }

    @Test
    void repeatsAnInitThatLeftNoConfigurationButProtectsAFinishedOne() throws Exception {
        assertTrue(killAtRename(CONFIGURATION_RENAME, 1, "init"));
        assertTrue(Files.exists(cluster.key(1)));
        assertFalse(Files.exists(cluster.configuration(1)));
        repeatUnlessConfigured(1, "init");

        Files.delete(cluster.configuration(1));
        ProgramRun run = cluster.setUp(1, "init");
        assertTrue(run.errors().contains("already belongs to a cluster"), run::toString);
    }

    @Test
    void initRecoversFromAKillAtEachStep() throws Exception {
        int rename = 1;
        for (; killAtRename(rename, 1, "init"); rename++) {
            repeatUnlessConfigured(1, "init");
            cluster.start(1);
            cluster.awaitAgreement(1);
            cluster.close();
            cluster = new ManagedCluster(Files.createDirectory(directory.resolve("after" + rename)));
        }
        assertTrue(rename > CONFIGURATION_RENAME);
    }

    @Test
    void joinRecoversFromAKillAtEachStep() throws Exception {
        cluster.init();
        killJoinAtEachStep();
    }

    /** A private corosync.conf is written before the key. */
    @Test
    void joinWithAPrivateConfigurationRecoversFromAKillAtEachStep() throws Exception {
        cluster.init();
        Files.setPosixFilePermissions(cluster.configuration(1), PosixFilePermissions.fromString("rw-------"));
        killJoinAtEachStep();
    }

    private void killJoinAtEachStep() throws Exception {
        int rename = 1;
        for (int id = 2; killAtRename(rename, id, joinCommand()); id++, rename++) {
            cluster.awaitAgreement(1);
            repeatUnlessConfigured(id, joinCommand());
            cluster.start(id);
            cluster.awaitAgreement(1, id);
            cluster.run(1, "remove node" + id);
        }
        assertTrue(rename > CONFIGURATION_RENAME);
    }

    private String joinCommand() throws Exception {
        return ManagedCluster.printedCommands(cluster.run(1, "token")).get(0);
    }
}
