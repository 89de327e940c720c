package carousel.service.sam.internal.application.output;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class OutputFileTest {
    private static final int MEBIBYTE = 1 << 20;

    /** Numbered lines of more than 1 MiB in all. */
    private static final String LINES =
            IntStream.range(0, 160_000).mapToObj("%06d\n"::formatted).collect(Collectors.joining());

    @TempDir
    Path directory;

    private static String both(Path file) throws IOException {
        return Files.readString(file.resolveSibling("output.log.1")) + Files.readString(file);
    }

    @Test
    void rotationLosesNothingThatIsWrittenMeanwhile() throws Exception {
        assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(directory).type()));
        for (int round = 0; round < 10; round++) {
            Path file = Files.writeString(directory.resolve("output.log"), LINES);
            AtomicBoolean isRotated = new AtomicBoolean();
            FutureTask<String> writer = new FutureTask<>(() -> {
                StringBuilder written = new StringBuilder(LINES);
                try (OutputStream output = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
                    for (int line = 0; !isRotated.get() && line < 100_000; line++) {
                        output.write((line + "\n").getBytes(StandardCharsets.UTF_8));
                        written.append(line).append('\n');
                    }
                }
                return written.toString();
            });
            Thread.ofPlatform().start(writer);
            while (Files.size(file) == LINES.length()) {
                Thread.onSpinWait();
            }
            new OutputFile(file).trim();
            isRotated.set(true);
            assertTrue(writer.get().endsWith(both(file)), "the two files have a gap");
            assertTrue(Files.size(file) < MEBIBYTE);
        }
    }

    @Test
    void rotationKeepsTheLimitOnAFileSystemThatCannotCollapse() throws IOException {
        assumeTrue(Files.isWritable(Path.of("/dev/shm")));
        Path tmpfs = Files.createTempDirectory(Path.of("/dev/shm"), "output");
        Path file = tmpfs.resolve("output.log");
        try {
            assertEquals(LINES.length(), new OutputFile(Files.writeString(file, LINES)).trim());
            assertEquals(0, Files.size(file));
            assertTrue(both(file).equals(LINES.substring(LINES.length() - MEBIBYTE)));
        } finally {
            Files.deleteIfExists(tmpfs.resolve("output.log.1"));
            Files.deleteIfExists(file);
            Files.delete(tmpfs);
        }
    }

    /** The rest of a secret would escape masking. */
    @Test
    void lastLinesOmitALineThatTheRotationHasSplit() throws IOException {
        OutputFile file = new OutputFile(Files.writeString(directory.resolve("output.log"), "cret\nfailed\n"));
        Files.writeString(directory.resolve("output.log.1"), "PASS=se");
        assertEquals(List.of("failed"), file.lastLines(0));
        Files.writeString(directory.resolve("output.log.1"), "whole\n");
        assertEquals(List.of("cret", "failed"), file.lastLines(0));
    }
}
