package carousel.deployment.internal;

import static carousel.deployment.internal.Conditions.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class EmptyFilesTest {
    private static final Duration FOREVER = Duration.ofHours(1);

    @TempDir
    Path directory;

    @Test
    void waitsForTheContentOfATruncatedFile() throws Exception {
        Path file = Files.createFile(directory.resolve("a.cfg"));
        FutureTask<Boolean> result = new FutureTask<>(() -> EmptyFiles.isBeingRewritten(file.toFile(), FOREVER));
        Thread scanner = new Thread(result);
        scanner.start();
        await("the scanner waits", () -> scanner.getState() == Thread.State.TIMED_WAITING);
        Files.writeString(file, "anonymous = false\n");
        assertTrue(result.get());
    }

    @Test
    void acceptsAFileThatStaysEmpty() throws Exception {
        Path file = Files.createFile(directory.resolve("a.cfg"));
        assertFalse(EmptyFiles.isBeingRewritten(file.toFile(), Duration.ofMillis(50)));
    }

    @Test
    void doesNotWaitForAFileWithContent() throws Exception {
        Path file = Files.writeString(directory.resolve("a.cfg"), "anonymous = false\n");
        assertFalse(EmptyFiles.isBeingRewritten(file.toFile(), FOREVER));
    }
}
