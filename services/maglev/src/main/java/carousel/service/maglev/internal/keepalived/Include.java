package carousel.service.maglev.internal.keepalived;

import carousel.api.os.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A line such as {@code include conf.d/*.conf}. The rules are those of keepalived 2.2.7.
 *
 * @param location the file and the line
 * @param variant the letter after {@code include}, which makes some missing files an error, or an empty string
 * @param pattern the rest of the line without its comment. Blanks and quotes in it are part of the file names
 */
record Include(String location, String variant, String pattern) {
    /**
     * Returns the files that keepalived reads, in its order.
     *
     * @param notes receives a message for each file that is missing or skipped
     * @throws IOException with a message for the user
     */
    List<Path> files(Path includingFile, Consumer<String> notes) throws IOException {
        try {
            return expand(Objects.requireNonNullElse(includingFile.getParent(), Path.of("")), notes);
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(location + ": " + pattern + " cannot be included: " + FileErrors.reason(e) + ".", e);
        }
    }

    private List<Path> expand(Path directory, Consumer<String> notes) throws IOException {
        String expanded =
                pattern.replace("${_PWD}", Glob.quote(directory.toAbsolutePath().toString()));
        if (expanded.contains("${")) {
            notes.accept(about("The line has no effect, because parameters are not expanded. Expand them first."));
            return List.of();
        }
        List<String> alternatives = Glob.alternatives(expanded);
        boolean hasBraces = !alternatives.equals(List.of(expanded));
        List<Path> matches = new ArrayList<>();
        for (String alternative : alternatives) {
            List<Path> found = Glob.matches(directory, alternative);
            if (found.isEmpty()) {
                if (!Glob.hasWildcard(alternative) && variant.matches(hasBraces ? "[ba]" : "[mwa]")) {
                    throw new IOException(alternative + " does not exist, which include" + variant + " forbids");
                }
                notes.accept(about("No file on this host matches " + alternative
                        + ". If the server has such files, their settings are missing here."));
            }
            matches.addAll(found);
        }
        if (matches.isEmpty() && variant.matches("[wa]")) {
            throw new IOException("no file matches, which include" + variant + " forbids");
        }
        List<Path> files = new ArrayList<>();
        for (Path match : matches) {
            if (Files.isRegularFile(match) && !isExecutable(match)) {
                files.add(match);
            } else if (variant.isEmpty()) {
                notes.accept(about(match + " is executable or is not a regular file, so keepalived skips it too."));
            } else {
                throw new IOException(
                        match + " is executable or is not a regular file, which include" + variant + " forbids");
            }
        }
        return List.copyOf(files);
    }

    private static boolean isExecutable(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                .contains("x");
    }

    private String about(String text) {
        return location + ": include" + variant + " " + pattern + ": " + text;
    }
}
