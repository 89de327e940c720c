package carousel.itests.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.Limits;
import carousel.itests.fixture.Soak;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts a third member next to two that have a large map, with the heap that docs/java/locks-and-maps.md recommends.
 * Prints the times and the heap use; only completion and memory are asserted.
 */
@Soak.Embedding
class LargeMapIT {
    @TempDir
    Path directory;

    private final List<Process> programs = new ArrayList<>();

    private record Member(Process process, Path log) {
        long ask(String command) throws IOException {
            process.outputWriter(StandardCharsets.US_ASCII)
                    .append(command)
                    .append('\n')
                    .flush();
            return read();
        }

        boolean hasAnswered() throws IOException {
            return process.inputReader(StandardCharsets.US_ASCII).ready() || !process.isAlive();
        }

        long read() throws IOException {
            String line = process.inputReader(StandardCharsets.US_ASCII).readLine();
            assertNotNull(line, line == null ? Files.readString(log) : "");
            return Long.parseLong(line);
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process program : programs) {
            program.destroyForcibly().waitFor();
        }
    }

    @Test
    void joinsMapOfDefaultLimit() throws Exception {
        join(1, 100_000);
    }

    @Test
    void joinsMapOfSmallEntries() throws Exception {
        join(1, 100);
    }

    @Test
    void joinsMapOfTenTimesTheDefaultLimit() throws Exception {
        join(10, 100_000);
    }

    private void join(int scale, int valueBytes) throws Exception {
        int entries = scale * 60_000_000 / (valueBytes + Limits.ENTRY_OVERHEAD_BYTES);
        Member one = start(1, scale);
        Member two = start(2, scale);
        one.read();
        two.read();
        assertEquals(entries, one.ask("fill " + entries + " " + valueBytes));
        Member three = start(3, scale);
        LongSummaryStatistics writeMillis = new LongSummaryStatistics();
        while (!three.hasAnswered()) {
            writeMillis.accept(two.ask("write " + valueBytes));
            Thread.sleep(20); // This sets the rate of the writes.
        }
        long joinMillis = three.read();
        assertEquals(entries, three.ask("size"));
        long megabytes = Math.max(three.ask("heap"), Math.max(one.ask("heap"), two.ask("heap")));
        System.out.printf(
                "%d MB in %d entries: joined in %d ms; %d writes, the slowest in %d ms; at most %d MB of live heap%n",
                scale * 60, entries, joinMillis, writeMillis.getCount(), writeMillis.getMax(), megabytes);
        assertTrue(megabytes < scale * 128L, megabytes + " MB");
    }

    private Member start(int id, int scale) throws Exception {
        Path classes = Path.of(LargeMapMember.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path log = directory.resolve("member" + id);
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-Xmx" + scale * 256 + "m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("samples.jar") + File.pathSeparator + classes,
                        LargeMapMember.class.getName(),
                        "" + id,
                        "" + scale * Limits.DEFAULT_MAX_STATE_BYTES)
                .redirectError(log.toFile())
                .start();
        programs.add(process);
        return new Member(process, log);
    }
}
