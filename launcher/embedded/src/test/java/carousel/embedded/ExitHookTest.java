package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("long")
class ExitHookTest {
    @TempDir
    Path directory;

    private boolean hasPrinted(String text) {
        try {
            return Files.readString(directory.resolve("output")).contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void sendLine(Process process) throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    @Test
    void lockThatIsInUsePassesOnOnlyWhenItsHolderHasFinished() throws Exception {
        try (LoopbackNodes cluster = new LoopbackNodes(3)) {
            Process holder = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "--class-path",
                            System.getProperty("java.class.path"),
                            BusyHolder.class.getName(),
                            cluster.address(1),
                            cluster.address(2),
                            cluster.address(3))
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("output").toFile())
                    .start();
            try {
                cluster.start(id -> cluster.inMemory(id, 3), 1, 2);
                await("the holder has the lock", () -> hasPrinted("holds "));

                sendLine(holder);
                // This outlasts the holder's revocation timeout many times.
                assertEquals(Optional.empty(), cluster.node(1).lock("work").tryAcquire(Duration.ofSeconds(3)));

                sendLine(holder);
                assertTrue(holder.waitFor(60, TimeUnit.SECONDS));
                assertTrue(cluster.node(1)
                        .lock("work")
                        .tryAcquire(Duration.ofSeconds(90))
                        .isPresent());
            } finally {
                holder.destroyForcibly();
            }
        }
    }
}
