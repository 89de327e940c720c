package carousel.service.quorum.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.Syncs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a power loss does not lower the tracked expected votes. */
class TrackingSyncTest {
    @TempDir
    Path directory;

    @Test
    void newAndOverwrittenVotesAreSynced() throws Exception {
        TrackingFile file = new TrackingFile(directory, Runnable::run);

        assertEquals(List.of(".ev_tracking.tmp", "."), Syncs.during(directory, () -> file.store(3)));
        assertEquals(List.of("ev_tracking"), Syncs.during(directory, () -> file.store(5)));
        assertEquals(5, file.load());
    }
}
