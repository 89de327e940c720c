package carousel.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Finds the words of a corosync.conf, which show the features that it may use, before any bundle has parsed it. */
final class ConfigurationWords {
    private static final int MAX_BYTES = 4 << 20;

    private ConfigurationWords() {}

    /**
     * Returns the words outside comments.
     *
     * @throws IOException also if the file is too large, or is a pipe, which the engine could not read again
     */
    static Set<String> read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file");
        }
        byte[] bytes;
        try (InputStream input = Files.newInputStream(file)) {
            bytes = input.readNBytes(MAX_BYTES);
        }
        if (bytes.length == MAX_BYTES) {
            throw new IOException(file + " is too large");
        }
        Set<String> words = new HashSet<>();
        // Without its zero bytes, the ASCII part of UTF-16 is readable too.
        for (String line :
                new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", "").split("\n", 0)) {
            if (!line.strip().startsWith("#")) {
                words.addAll(of(line));
            }
        }
        return words;
    }

    /** Splits a text into its runs of letters and digits. */
    static Set<String> of(String text) {
        Set<String> words = new HashSet<>();
        int begin = 0;
        for (int end = 0; end <= text.length(); end++) {
            if (end == text.length() || !Character.isLetterOrDigit(text.charAt(end))) {
                if (end > begin) {
                    words.add(text.substring(begin, end));
                }
                begin = end + 1;
            }
        }
        return words;
    }
}
