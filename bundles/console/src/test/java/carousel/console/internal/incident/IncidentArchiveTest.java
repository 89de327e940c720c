package carousel.console.internal.incident;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.console.internal.support.Blocking;
import carousel.console.internal.support.ConsoleException;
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

class IncidentArchiveTest {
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
    void reassemblesLargePartAndReportsInvalidPart(@TempDir Path directory) throws IOException {
        byte[] data = new byte[3 << 20];
        new Random(1).nextBytes(data);
        byte[] good = zip("fdata", data);
        byte[] bad = zip("../outside", new byte[1]);
        Path file = directory.resolve("a.zip");

        IncidentArchive.Summary summary = IncidentArchive.collect(
                NAMES,
                (node, offset) -> node == 1
                        ? bad
                        : Arrays.copyOfRange(good, offset, Math.min(good.length, offset + NodeDiagnostics.CHUNK_BYTES)),
                file);

        assertEquals(
                "Nodes: two\nMissing: one: The node sent too many files or an invalid file name.\n", summary.text());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        try (ZipFile archive = new ZipFile(file.toFile())) {
            assertArrayEquals(
                    data,
                    archive.getInputStream(archive.getEntry("node2/fdata")).readAllBytes());
        }
    }

    @Test
    void interruptLeavesNoFile(@TempDir Path directory) {
        IncidentArchive.Source interrupted = (node, offset) -> {
            Thread.currentThread().interrupt();
            return Blocking.result(new CompletableFuture<byte[]>());
        };
        assertThrows(
                ConsoleException.class, () -> IncidentArchive.collect(NAMES, interrupted, directory.resolve("a.zip")));
        assertTrue(Thread.interrupted());
        assertArrayEquals(new String[0], directory.toFile().list());
    }

    @Test
    void removesSecretsSentByOlderNodes(@TempDir Path directory) throws IOException {
        byte[] part = zip(NodeDiagnostics.CONFIGURATION, "sam.application.0.environment.A = hidden\n".getBytes(UTF_8));
        Path file = directory.resolve("a.zip");
        IncidentArchive.collect(NAMES, (node, offset) -> part, file);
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
