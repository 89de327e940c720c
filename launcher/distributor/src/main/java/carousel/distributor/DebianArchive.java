package carousel.distributor;

import static carousel.distributor.FileTree.FILE_MODE;

import carousel.distributor.FileTree.File;
import carousel.distributor.FileTree.Item;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveOutputStream;

/**
 * Builds a Debian package (deb(5)). All files belong to root, and files under {@code etc} are conffiles. The output is
 * reproducible.
 */
final class DebianArchive {
    private static final int FILE_TYPE = 0100000;
    private static final int KIBIBYTE = 1024;

    private final Map<String, Item> data;
    private final Map<String, Item> control = new TreeMap<>();

    DebianArchive(FileTree files) {
        data = files.items();
    }

    /** Adds a file that dpkg reads or runs, such as {@code control} or {@code postinst}. */
    void control(String name, String text, int mode) {
        control.put(name, new File(text.getBytes(StandardCharsets.UTF_8), mode));
    }

    /** Returns the installed size in KiB, as dpkg counts it. */
    long installedKibibytes() {
        return data.values().stream()
                .mapToLong(item -> item instanceof File file ? (file.content.length + KIBIBYTE - 1) / KIBIBYTE : 1)
                .sum();
    }

    /** Writes the package, with {@code time} as the modification time of all entries. */
    void write(Path target, Instant time) throws IOException {
        control("md5sums", sums(), FILE_MODE);
        control("conffiles", conffiles(), FILE_MODE);
        try (OutputStream file = Files.newOutputStream(target);
                ArArchiveOutputStream parts = new ArArchiveOutputStream(file)) {
            part(parts, "debian-binary", "2.0\n".getBytes(StandardCharsets.US_ASCII), time);
            part(parts, "control.tar.gz", TarArchive.compressed("./", control, time), time);
            part(parts, "data.tar.gz", TarArchive.compressed("./", data, time), time);
        }
    }

    private static void part(ArArchiveOutputStream parts, String name, byte[] content, Instant time)
            throws IOException {
        parts.putArchiveEntry(
                new ArArchiveEntry(name, content.length, 0, 0, FILE_TYPE | FILE_MODE, time.getEpochSecond()));
        parts.write(content);
        parts.closeArchiveEntry();
    }

    private String sums() {
        StringBuilder sums = new StringBuilder();
        data.forEach((path, item) -> {
            if (item instanceof File file) {
                sums.append(md5(file.content)).append("  ").append(path).append('\n');
            }
        });
        return sums.toString();
    }

    private String conffiles() {
        return data.entrySet().stream()
                .filter(item -> item.getValue() instanceof File && item.getKey().startsWith("etc/"))
                .map(item -> "/" + item.getKey() + "\n")
                .collect(Collectors.joining());
    }

    private static String md5(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e); // Every JDK provides MD5.
        }
    }
}
