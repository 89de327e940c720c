package carousel.console.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncidentTest {
    private static final SortedMap<Integer, String> NAMES = new TreeMap<>(Map.of(1, "one", 2, "two"));

    private static byte[] zip(String name, byte[] content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry(name));
            zip.write(content);
        }
        return bytes.toByteArray();
    }

    @Test
    void longPartComesWholeAndABadOneIsNamed(@TempDir Path folder) throws IOException {
        byte[] data = new byte[3 << 20];
        new Random(1).nextBytes(data);
        byte[] good = zip("fdata", data);
        byte[] bad = zip("../outside", new byte[1]);
        Path file = folder.resolve("a.zip");

        Incident.Summary summary = Incident.collect(
                NAMES,
                (node, offset) -> node == 1
                        ? bad
                        : Arrays.copyOfRange(good, offset, Math.min(good.length, offset + Evidence.PIECE_BYTES)),
                file);

        assertEquals("Nodes: two\nMissing: one: It sends files that no console has.\n", summary.text());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        try (ZipFile archive = new ZipFile(file.toFile())) {
            assertArrayEquals(
                    data,
                    archive.getInputStream(archive.getEntry("node2/fdata")).readAllBytes());
        }
    }

    @Test
    void interruptLeavesNoFile(@TempDir Path folder) {
        Incident.Source interrupted = (node, offset) -> {
            Thread.currentThread().interrupt();
            return Waiting.result(new CompletableFuture<byte[]>());
        };
        assertThrows(Refusal.class, () -> Incident.collect(NAMES, interrupted, folder.resolve("a.zip")));
        assertTrue(Thread.interrupted());
        assertArrayEquals(new String[0], folder.toFile().list());
    }

    @Test
    void secretsOfAnOlderNodeAreLeftOut(@TempDir Path folder) throws IOException {
        byte[] part = zip(Evidence.CONFIGURATION, "sam.application.0.environment.A = hidden\n".getBytes(UTF_8));
        Path file = folder.resolve("a.zip");
        Incident.collect(NAMES, (node, offset) -> part, file);
        try (ZipFile archive = new ZipFile(file.toFile())) {
            assertEquals(
                    "sam.application.0.environment.A = (left out)\n",
                    new String(
                            archive.getInputStream(archive.getEntry("node2/configuration.txt"))
                                    .readAllBytes(),
                            UTF_8));
        }
    }
}
