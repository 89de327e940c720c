package carousel.cluster.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.cluster.internal.protocol.SimulatedCluster;
import carousel.itest.doubles.Syncs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that promises, revisions, used tokens and backups survive a power loss. */
class DiskSyncTest {
    @TempDir
    Path directory;

    @Test
    void writeSyncsNewDirectoriesAndTheFile() throws Exception {
        Path file = directory.resolve("etc/cluster/state");

        assertEquals(
                List.of(".", "etc", "etc/cluster/.state.tmp", "etc/cluster"),
                Syncs.during(directory, () -> new LocalDisk().write(file, Bytes.of("promise"), NodeStore.PRIVATE)));
    }

    @Test
    void deletionIsSynced() throws Exception {
        Path file = Files.createFile(directory.resolve("tokens"));

        assertEquals(List.of("."), Syncs.during(directory, () -> new LocalDisk().delete(file)));
    }

    @Test
    void backupIsSynced() throws Exception {
        Backup backup = new Backup(Origin.UNKNOWN, new SimulatedCluster(1, 1).newest(), false, List.of(), null);

        assertEquals(
                List.of(".backup.tmp", "."),
                Syncs.during(directory, () -> backup.save(directory.resolve("backup"), false)));
    }
}
