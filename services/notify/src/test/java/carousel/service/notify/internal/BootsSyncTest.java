package carousel.service.notify.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.Syncs;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a power loss does not repeat the boot count that protects SNMPv3 from replays. */
class BootsSyncTest {
    @TempDir
    Path directory;

    @Test
    void countIsSyncedBeforeItIsUsed() throws Exception {
        EngineBoots boots = new EngineBoots(directory.resolve("boots"), InstantSource.fixed(Instant.EPOCH));

        assertEquals(List.of(".boots.tmp", "."), Syncs.during(directory, boots::getAsInt));
    }
}
