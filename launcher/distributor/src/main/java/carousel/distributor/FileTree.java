package carousel.distributor;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/** The files, links and directories of a package, independent of its format. All of them belong to root. */
final class FileTree {
    static final int FILE_MODE = 0644;
    static final int EXECUTABLE_MODE = 0755;
    static final int DIRECTORY_MODE = 0755;
    static final int LINK_MODE = 0777;

    private final Map<String, Item> items = new TreeMap<>();

    sealed interface Item {}

    static final class File implements Item {
        final byte[] content;
        final int mode;

        File(byte[] content, int mode) {
            this.content = content;
            this.mode = mode;
        }
    }

    record Link(String target) implements Item {}

    record Directory() implements Item {}

    void file(String path, byte[] content, int mode) {
        add(path, new File(content, mode));
    }

    void file(String path, String text) {
        file(path, text.getBytes(StandardCharsets.UTF_8), FILE_MODE);
    }

    void link(String path, String target) {
        add(path, new Link(target));
    }

    private void add(String path, Item item) {
        items.put(path, item);
        for (int slash = path.lastIndexOf('/'); slash > 0; slash = path.lastIndexOf('/', slash - 1)) {
            items.put(path.substring(0, slash), new Directory());
        }
    }

    /** Returns the entries, sorted by their relative paths. All parent directories are included. */
    Map<String, Item> items() {
        return Collections.unmodifiableMap(items);
    }

    void compressedFile(String path, String text) throws IOException {
        file(path, compressed(text.getBytes(StandardCharsets.UTF_8)), FILE_MODE);
    }

    void copy(Path from, String to) throws IOException {
        for (Path path : list(from)) {
            String target = to + "/" + fileName(path);
            if (Files.isDirectory(path)) {
                copy(path, target);
            } else {
                file(target, Files.readAllBytes(path), FILE_MODE);
            }
        }
    }

    private static byte[] compressed(byte[] content) throws IOException {
        GzipParameters best = new GzipParameters();
        best.setCompressionLevel(Deflater.BEST_COMPRESSION);
        ByteArrayOutputStream result = new ByteArrayOutputStream();
        try (GzipCompressorOutputStream gzip = new GzipCompressorOutputStream(result, best)) {
            gzip.write(content);
        }
        return result.toByteArray();
    }

    static String fileName(Path path) {
        return String.valueOf(path.getFileName());
    }

    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
