package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.ManualLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client may be killed after it creates a buffer file and before it sends the path to the node. */
class OrphanedBuffersTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:10:00Z");

    @TempDir
    Path directory;

    private final ManualLoop loop = new ManualLoop(100);

    private void file(String name, Duration age) throws IOException {
        Files.setLastModifiedTime(Files.write(directory.resolve(name), new byte[1]), FileTime.from(NOW.minus(age)));
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void removesOldBufferFilesAfterDisconnect() throws IOException {
        file("corosync_zerocopy-AbCdEf", Duration.ofMinutes(2));
        file("corosync_zerocopy-fresh", Duration.ofSeconds(1));
        file("other-AbCdEf", Duration.ofMinutes(2));
        Files.createDirectory(directory.resolve("corosync_zerocopy-folder"));
        Files.createSymbolicLink(directory.resolve("corosync_zerocopy-link"), directory.resolve("other-AbCdEf"));
        OrphanedBuffers left = new OrphanedBuffers(directory, loop, Clock.fixed(NOW, ZoneOffset.UTC));
        loop.advanceNanos(Duration.ofHours(1).toNanos());
        assertEquals(5, files().size());
        left.scheduleCleanup();
        left.scheduleCleanup();
        loop.advanceNanos(OrphanedBuffers.ORPHAN_AGE.plusSeconds(1).toNanos());
        assertEquals(
                List.of(
                        "corosync_zerocopy-folder",
                        "corosync_zerocopy-fresh",
                        "corosync_zerocopy-link",
                        "other-AbCdEf"),
                files());
    }
}
