package carousel.engine.internal.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.Syncs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a ring id is not used again after a power loss. */
class RingIdSyncTest {
    @TempDir
    Path directory;

    @Test
    void ringSequenceIsSyncedBeforeItIsUsed() throws Exception {
        try (RingIdFile file = new RingIdFile(directory, 1, Long.MAX_VALUE, Long.MAX_VALUE, RingIdFile.newWriter())) {
            assertEquals(List.of(".ringid_1.tmp", "."), Syncs.during(directory, file::load));
            assertEquals(List.of("ringid_1"), Syncs.during(directory, () -> file.store(4)));
        }
    }
}
