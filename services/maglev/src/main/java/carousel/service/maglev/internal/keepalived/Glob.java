package carousel.service.maglev.internal.keepalived;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expands file patterns like glob(3) with {@code GLOB_BRACE} in the C locale. Java's own globs match hidden files, and
 * have other rules for braces and brackets.
 */
final class Glob {
    private static final int MAX_RESULTS = 10_000;
    private static final int MAX_PATTERN_CHARACTERS = 1024;

    /** Matches stars, a question mark, a set in brackets, or one character that may be escaped. */
    private static final Pattern ELEMENT = Pattern.compile(
            "(?<stars>\\*++)|(?<any>\\?)|\\[(?<not>[!^])?+(?<set>]?+(?:\\[:[a-z]++:]|\\\\.|[^]])*+)]|\\\\?(?<plain>.)",
            Pattern.DOTALL);

    /** Matches a character class, a range or a character in a set. */
    private static final Pattern MEMBER =
            Pattern.compile("\\[:(?<class>[a-z]++):]|\\\\?(?<first>.)(?:-\\\\?(?<last>.))?", Pattern.DOTALL);

    private Glob() {}

    /** Returns a pattern that matches only this text. */
    static String quote(String text) {
        return text.replaceAll("[*?\\[\\]{},\\\\]", "\\\\$0");
    }

    /** Returns one pattern for each alternative in braces, from left to right. */
    static List<String> alternatives(String pattern) throws IOException {
        if (pattern.length() > MAX_PATTERN_CHARACTERS) {
            throw new IOException("it has more than " + MAX_PATTERN_CHARACTERS + " characters");
        }
        List<Integer> separators = new ArrayList<>();
        int depth = 0;
        boolean isEscaped = false;
        for (int index = 0; index < pattern.length(); index++) {
            char character = isEscaped ? ' ' : pattern.charAt(index);
            isEscaped = character == '\\';
            if ((character == '{' && depth++ == 0) || (character == ',' && depth == 1)) {
                separators.add(index);
            } else if (character == '}' && depth > 0 && --depth == 0) {
                separators.add(index);
                return alternatives(pattern, separators);
            }
        }
        return List.of(pattern);
    }

    /** @param separators the indexes of an opening brace, of its commas and of its closing brace */
    private static List<String> alternatives(String pattern, List<Integer> separators) throws IOException {
        String before = pattern.substring(0, separators.getFirst());
        String after = pattern.substring(separators.getLast() + 1);
        List<String> patterns = new ArrayList<>();
        for (int i = 1; i < separators.size(); i++) {
            patterns.addAll(
                    alternatives(before + pattern.substring(separators.get(i - 1) + 1, separators.get(i)) + after));
            requireFew(patterns);
        }
        return List.copyOf(patterns);
    }

    static boolean hasWildcard(String pattern) {
        Matcher element = ELEMENT.matcher(pattern);
        while (element.find()) {
            if (element.group("plain") == null) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the sorted paths that match a pattern. Braces are ordinary characters here.
     *
     * @param directory where a relative pattern begins
     * @throws IOException if access is denied, because another user might find more files
     */
    static List<Path> matches(Path directory, String pattern) throws IOException {
        List<Path> paths = List.of(pattern.startsWith("/") ? Path.of("/") : directory);
        List<String> names =
                new ArrayList<>(List.of(pattern.replaceAll("/+", "/").split("/", -1)));
        // A final slash selects directories, but glibc ignores it after a name without wildcards.
        if (names.size() > 1 && names.getLast().isEmpty() && !hasWildcard(names.get(names.size() - 2))) {
            names.removeLast();
        }
        for (String name : names) {
            List<Path> next = new ArrayList<>();
            for (Path parent : paths) {
                if (Files.isDirectory(parent)) {
                    next.addAll(children(parent, name));
                    requireFew(next);
                }
            }
            paths = next;
        }
        return paths.stream().sorted().toList();
    }

    private static List<Path> children(Path directory, String pattern) throws IOException {
        if (!hasWildcard(pattern)) {
            Path child = directory.resolve(pattern.replaceAll("\\\\(.)", "$1"));
            return exists(child) ? List.of(child) : List.of();
        }
        List<Path> children = new ArrayList<>(List.of(directory.resolve("."), directory.resolve("..")));
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            entries.forEach(children::add);
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
        Pattern names = regex(pattern);
        children.removeIf(
                child -> !names.matcher(String.valueOf(child.getFileName())).matches());
        return List.copyOf(children);
    }

    private static boolean exists(Path path) throws AccessDeniedException {
        try {
            Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return true;
        } catch (AccessDeniedException e) {
            throw e;
        } catch (IOException e) {
            return false;
        }
    }

    private static Pattern regex(String pattern) {
        // Only a dot in the pattern matches the dot of a hidden file.
        StringBuilder regex = new StringBuilder(pattern.matches("\\\\?\\..*") ? "" : "(?!\\.)");
        Matcher element = ELEMENT.matcher(pattern);
        while (element.find()) {
            if (element.group("stars") != null) {
                regex.append(".*");
            } else if (element.group("any") != null) {
                regex.append('.');
            } else if (element.group("set") != null) {
                regex.append(element.group("not") == null ? "(?=" : "(?!")
                        .append(members(element.group("set")))
                        .append(").");
            } else {
                regex.append(literal(element.group("plain")));
            }
        }
        return Pattern.compile(regex.toString(), Pattern.DOTALL);
    }

    private static String members(String set) {
        List<String> choices = new ArrayList<>(List.of("(?!)"));
        Matcher member = MEMBER.matcher(set);
        while (member.find()) {
            String name = member.group("class");
            String first = member.group("first");
            String last = member.group("last");
            if (name != null) {
                String capitalized = name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
                choices.add("\\p{" + (name.equals("xdigit") ? "XDigit" : capitalized) + "}");
            } else if (last == null) {
                choices.add(literal(first));
            } else if (first.codePointAt(0) <= last.codePointAt(0)) {
                choices.add("[" + literal(first) + "-" + literal(last) + "]");
            }
        }
        return String.join("|", choices);
    }

    private static String literal(String character) {
        return "\\x{" + Integer.toHexString(character.codePointAt(0)) + "}";
    }

    private static void requireFew(List<?> results) throws IOException {
        if (results.size() > MAX_RESULTS) {
            throw new IOException("it expands to more than " + MAX_RESULTS + " names");
        }
    }
}
