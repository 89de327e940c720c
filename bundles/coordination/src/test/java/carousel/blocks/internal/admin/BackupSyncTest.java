package carousel.blocks.internal.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.blocks.internal.objects.Expiries;
import carousel.blocks.internal.objects.SharedState;
import carousel.blocks.internal.objects.Tree;
import carousel.itest.doubles.Syncs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a backup survives a power loss. */
class BackupSyncTest {
    @TempDir
    Path directory;

    @Test
    void backupIsSyncedBeforeAndAfterItGetsItsName() throws Exception {
        SharedState state = new SharedState(Tree.empty(), Tree.empty(), Expiries.NONE, Tree.empty(), 0, null);

        List<String> synced =
                Syncs.during(directory, () -> BackupWriter.write(directory.resolve("backup"), "group", 1, 1, state));

        assertEquals(
                List.of(".N.tmp", "."),
                synced.stream().map(name -> name.replaceAll("[0-9]+", "N")).toList());
    }
}
