package carousel.incremental;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * A 64-bit checksum of strings and files. It ignores modification times, because a restored file can be older than the
 * build. Every build reads about 400 MB, for which SHA-256 would take seconds without the optimising compiler.
 */
final class Fingerprint {
    private final CRC32 high = new CRC32();
    private final CRC32C low = new CRC32C();

    /** Returns the entries of a directory in the order of their names. */
    static List<Path> entries(Path directory) throws IOException {
        String[] names = directory.toFile().list();
        if (names == null) {
            throw new IOException("Cannot list the directory " + directory);
        }
        return Arrays.stream(names).sorted().map(directory::resolve).toList();
    }

    void add(String text) {
        add((text + '\0').getBytes(UTF_8));
    }

    /** Adds the name and the contents of a file or directory. A missing one adds nothing. */
    void add(Path path) throws IOException {
        if (Files.isRegularFile(path)) {
            byte[] contents = Files.readAllBytes(path);
            add(path.getFileName() + " " + contents.length);
            add(contents);
        } else if (Files.isDirectory(path) && !path.endsWith("__pycache__")) {
            add(path.getFileName() + "/");
            for (Path entry : entries(path)) {
                add(entry);
            }
            add("..");
        }
    }

    private void add(byte[] bytes) {
        high.update(bytes);
        low.update(bytes);
    }

    @Override
    public String toString() {
        return Long.toHexString(high.getValue() << 32 | low.getValue());
    }
}
