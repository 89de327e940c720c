package carousel.service.maglev.internal.keepalived;

import carousel.api.os.FileErrors;
import carousel.text.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads {@code keepalived.conf} and the files that it includes into a tree of statements. */
final class KeepalivedReader {
    /** The limit for a file and all files that it includes, together. */
    static final int MAX_BYTES = 4 << 20;

    private static final int MAX_FILES = 1000;
    private static final int MAX_INCLUDE_DEPTH = 16;
    private static final int MAX_BLOCK_DEPTH = 16;

    /** Matches a comment, a word in double quotes, a brace, a word in single quotes or a plain word. */
    private static final Pattern TOKEN = Pattern.compile(
            "([#!].*+)|\"((?:[^\"\\\\]|\\\\.?)*+)\"?|([{}])|'([^']*+)'|((?:\\$\\{\\w*+}|[^\\s\\h#!\"{}])++)");

    private static final Pattern INCLUDE = Pattern.compile("include([rmwba]?)[ \\t]++([^#!]++)");

    private final Statement root;
    private final Consumer<String> notes;
    private final Deque<Statement> openBlocks = new ArrayDeque<>();

    /** The statement to which an opening brace would belong. The brace may be on the next line. */
    private @Nullable Statement previous;

    private int bytesLeft = MAX_BYTES;
    private int filesLeft = MAX_FILES;

    private KeepalivedReader(Path file, Consumer<String> notes) {
        this.notes = notes;
        root = new Statement(file.toString(), List.of(""));
        openBlocks.push(root);
    }

    /**
     * Returns a statement whose block is the file's content.
     *
     * @param notes receives a message for each included file that is missing or skipped
     * @throws IOException with a message for the user
     */
    static Statement read(Path file, Consumer<String> notes) throws IOException {
        KeepalivedReader reader = new KeepalivedReader(file, notes);
        reader.readFile(file, 0);
        if (reader.openBlocks.size() > 1) {
            throw new IOException(reader.openBlocks.element().location() + ": the block has no closing brace.");
        }
        return reader.root;
    }

    private void readFile(Path file, int includeDepth) throws IOException {
        int number = 0;
        for (String line : load(file).lines().toList()) {
            String location = file + ":" + ++number;
            List<String> words = new ArrayList<>();
            Matcher token = TOKEN.matcher(line);
            Matcher include = INCLUDE.matcher(line);
            while (token.find() && token.group(1) == null) {
                if (words.isEmpty()
                        && include.region(token.start(), line.length()).lookingAt()) {
                    include(
                            file,
                            new Include(
                                    location, include.group(1), include.group(2).strip()),
                            includeDepth);
                    break;
                }
                if (token.group(3) == null) {
                    words.add(
                            token.group(2) == null
                                    ? Objects.requireNonNullElse(token.group(4), token.group())
                                    : token.group(2).replace("\\\"", "\""));
                } else {
                    endStatement(location, words);
                    brace(token.group(3), location);
                }
            }
            endStatement(location, words);
        }
    }

    private String load(Path file) throws IOException {
        String text;
        try {
            text = TextFile.read(file, MAX_BYTES);
        } catch (IOException e) {
            throw new IOException(file + " cannot be read: " + FileErrors.reason(e) + ".", e);
        }
        bytesLeft -= text.getBytes(StandardCharsets.UTF_8).length;
        if (bytesLeft < 0 || --filesLeft < 0) {
            throw new IOException(file + " exceeds the limit of " + (MAX_BYTES >> 20) + " MiB and " + MAX_FILES
                    + " files for one configuration.");
        }
        return text;
    }

    private void endStatement(String location, List<String> words) {
        if (!words.isEmpty()) {
            previous = new Statement(location, words);
            openBlocks.element().add(previous);
            words.clear();
        }
    }

    private void include(Path includingFile, Include include, int includeDepth) throws IOException {
        if (includeDepth == MAX_INCLUDE_DEPTH) {
            throw new IOException(include.location() + ": includes are nested more than " + MAX_INCLUDE_DEPTH
                    + " deep. Check whether a file includes itself.");
        }
        for (Path included : include.files(includingFile, notes)) {
            readFile(included, includeDepth + 1);
        }
    }

    private void brace(String brace, String location) throws IOException {
        if (brace.equals("}")) {
            if (openBlocks.size() == 1) {
                throw new IOException(location + ": the closing brace has no opening brace.");
            }
            openBlocks.pop();
        } else if (previous == null) {
            throw new IOException(location + ": the opening brace follows no keyword.");
        } else if (openBlocks.size() > MAX_BLOCK_DEPTH) {
            throw new IOException(location + ": blocks are nested more than " + MAX_BLOCK_DEPTH + " deep.");
        } else {
            openBlocks.push(previous);
        }
        previous = null;
    }
}
