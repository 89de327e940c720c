package carousel.cluster.internal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An immutable corosync.conf that can be edited. An edit keeps every other byte, including comments, indentation, line
 * endings and text that is not UTF-8. This class knows only the structure; the config bundle validates the content.
 */
public final class ConfigText {
    public static final int MAX_BYTES = 1 << 20;

    /** Bounds the memory for deeply nested sections. It is well above Corosync's own limit. */
    private static final int MAX_PATH_LENGTH = 1024;

    /** The bytes of an indentation. Corosync also accepts no-break spaces there. */
    private static final String BLANKS = " \t\u00c2\u00a0";

    private static final Pattern NUMBER = Pattern.compile("[+]?[0-9]{1,18}");

    private static final Pattern LINE_ENDING = Pattern.compile("\r?\n?\\z");

    /** A key with its value and the index of its line. */
    public record Item(String key, String value, int line) {}

    /** A section with its dotted path, the indexes of the lines with its braces, and its own keys. */
    public record Section(String path, int first, int last, List<Item> items) {
        /** Returns the value of a key. As in Corosync, the last occurrence counts. */
        public Optional<String> value(String key) {
            for (int index = items.size() - 1; index >= 0; index--) {
                if (items.get(index).key().equals(key)) {
                    return Optional.of(items.get(index).value());
                }
            }
            return Optional.empty();
        }
    }

    /** The lines with their line endings. Each character stands for one byte. */
    private final List<String> lines;

    private final List<Section> sections = new ArrayList<>();

    /** The nodelist, once it has been read. Every request needs it several times. */
    private volatile @Nullable List<ListedNode> nodes;

    private ConfigText(List<String> lines) {
        this.lines = lines;
        Deque<Section> open = new ArrayDeque<>();
        open.push(new Section("", -1, lines.size(), new ArrayList<>()));
        for (int index = 0; index < lines.size(); index++) {
            parseLine(index, open);
        }
        if (open.size() > 1) {
            throw new IllegalArgumentException(
                    "the section in line " + (open.element().first() + 1) + " has no closing brace");
        }
        sections.add(open.pop());
    }

    private void parseLine(int index, Deque<Section> open) {
        String line = trim(lines.get(index));
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        }
        Section parent = open.element();
        int colon = line.indexOf(':');
        if (line.endsWith("{") && parent.path().length() + line.length() <= MAX_PATH_LENGTH) {
            String name = decode(line.substring(0, line.length() - 1).replace(':', ' '));
            open.push(new Section(
                    parent.path().isEmpty() ? name : parent.path() + "." + name, index, index, new ArrayList<>()));
        } else if (colon >= 0 && line.indexOf('{') < 0) {
            parent.items().add(new Item(decode(line.substring(0, colon)), decode(line.substring(colon + 1)), index));
        } else if (line.equals("}") && open.size() > 1) {
            sections.add(
                    new Section(parent.path(), parent.first(), index, open.pop().items()));
        } else {
            throw new IllegalArgumentException(
                    "line " + (index + 1) + " is not \"key: value\", \"name {\" or the \"}\" of an open section");
        }
    }

    /** Parses a file. The exception's message names the mistake, but not the file. */
    public static ConfigText parse(Bytes content) throws IOException {
        String text = new String(content.array(), ISO_8859_1);
        if (text.length() > MAX_BYTES) {
            throw new IOException("it has more than " + MAX_BYTES + " bytes");
        }
        if (text.startsWith("\u00ef\u00bb\u00bf")) {
            throw new IOException("it begins with a byte-order mark; save it as UTF-8 without one");
        }
        if (text.indexOf(0) >= 0) {
            throw new IOException("it contains zero bytes, as UTF-16 does; save it as UTF-8");
        }
        if (text.contains("\r") && !text.contains("\n")) {
            throw new IOException("its lines end with a carriage return alone; save it with line feeds");
        }
        try {
            return new ConfigText(splitLines(text));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static List<String> splitLines(String text) {
        List<String> lines = new ArrayList<>();
        for (int start = 0; start < text.length(); ) {
            int lineFeed = text.indexOf('\n', start);
            int end = lineFeed < 0 ? text.length() : lineFeed + 1;
            lines.add(text.substring(start, end));
            start = end;
        }
        return lines;
    }

    private static String indent(String line) {
        int end = 0;
        while (end < line.length() && BLANKS.indexOf(line.charAt(end)) >= 0) {
            end++;
        }
        return line.substring(0, end);
    }

    private static String trim(String text) {
        String plain = text.replace("\u00c2\u00a0", " ");
        return plain.substring(indent(plain).length()).strip();
    }

    private static String decode(String bytes) {
        return new String(trim(bytes).getBytes(ISO_8859_1), UTF_8);
    }

    public Bytes bytes() {
        return new Bytes(String.join("", lines).getBytes(ISO_8859_1));
    }

    public List<Section> sections() {
        return Collections.unmodifiableList(sections);
    }

    public List<Section> sections(String path) {
        return sections.stream().filter(section -> section.path().equals(path)).toList();
    }

    List<ListedNode> nodes() {
        List<ListedNode> known = nodes;
        if (known == null) {
            known = sections(ListedNode.PATH).stream().map(ListedNode::of).toList();
            nodes = known;
        }
        return known;
    }

    public Optional<String> value(String path, String key) {
        return sections(path).stream()
                .flatMap(section -> section.value(key).stream())
                .reduce((earlier, later) -> later);
    }

    /** Returns an item's value as a node reads it: in UTF-8 or else in windows-1252, and with all inner blanks. */
    public String exactValue(Item item) {
        byte[] bytes =
                LINE_ENDING.matcher(lines.get(item.line())).replaceFirst("").getBytes(ISO_8859_1);
        String line = new String(bytes, UTF_8);
        if (!Arrays.equals(bytes, line.getBytes(UTF_8))) {
            line = new String(bytes, Charset.forName("windows-1252"));
        }
        int start = line.indexOf(':') + 1;
        int end = line.length();
        while (start < end && isBlank(line.charAt(start))) {
            start++;
        }
        while (end > start && isBlank(line.charAt(end - 1))) {
            end--;
        }
        return line.substring(start, end);
    }

    private static boolean isBlank(char character) {
        return character == ' ' || character == '\t' || character == '\u00a0';
    }

    /** Returns a numeric value, or the default if it is missing or invalid. */
    public static long number(Optional<String> value, long defaultValue) {
        return value.filter(NUMBER.asMatchPredicate()).map(Long::parseLong).orElse(defaultValue);
    }

    public long version() {
        return number(value("totem", "config_version"), 0);
    }

    public ConfigText withVersion(long version) {
        return with("totem", "config_version", Long.toString(version));
    }

    /** Returns whether the file names a cipher, even {@code none}, or has a key that can imply one. */
    public boolean mayHaveCipher() {
        return value("totem", "crypto_cipher").isPresent()
                || value("totem", "secauth").orElse("off").equals("on")
                || value("totem", "corosync_release").isPresent();
    }

    public String clusterName() {
        return value("totem", "cluster_name").orElse("");
    }

    /** Returns the text of the comments before the first section. */
    List<String> header() {
        return lines.stream()
                .map(ConfigText::decode)
                .takeWhile(line -> line.isEmpty() || line.startsWith("#"))
                .toList();
    }

    /** Returns whether both files begin with the same comments. */
    public boolean hasHeaderOf(ConfigText other) {
        return header().equals(other.header());
    }

    /** Returns whether any line contains an ASCII string. */
    public boolean contains(String text) {
        return lines.stream().anyMatch(line -> line.contains(text));
    }

    /** Replaces an ASCII string in all comments. */
    public ConfigText withCommentReplaced(String old, String replacement) {
        return new ConfigText(lines.stream()
                .map(line -> trim(line).startsWith("#") ? line.replace(old, replacement) : line)
                .toList());
    }

    /** Returns all settings as {@code path.key: value}. The paths of nodes and links include their number. */
    public Set<String> settings() {
        Set<String> settings = new LinkedHashSet<>();
        for (Section section : sections) {
            String number = section.value("nodeid")
                    .or(() -> section.value("linknumber"))
                    .map(id -> "[" + id + "]")
                    .orElse("");
            section.items()
                    .forEach(item -> settings.add(section.path() + number + "." + item.key() + ": " + item.value()));
        }
        return settings;
    }

    /** Sets a key in the section where it takes effect. Does nothing if there is no section with this path. */
    public ConfigText with(String path, String key, String value) {
        return sections(path).stream()
                .reduce((earlier, later) -> later.value(key).isPresent() ? later : earlier)
                .map(section -> with(section, key, value))
                .orElse(this);
    }

    public ConfigText with(Section section, String key, String value) {
        if (section.value(key).equals(Optional.of(value))) {
            return this;
        }
        List<String> edited = new ArrayList<>(lines);
        String text = key + ": " + value;
        int end = section.first();
        for (Item item : section.items()) {
            end = item.line();
            if (item.key().equals(key)) {
                edited.set(end, line(section, indent(lines.get(end)), text));
            }
        }
        if (section.value(key).isEmpty()) {
            edited.add(end + 1, line(section, innerIndent(section), text));
        }
        return new ConfigText(edited);
    }

    /** Removes a key from all sections with this path. */
    public ConfigText without(String path, String key) {
        return without(sections(path), key);
    }

    public ConfigText without(List<Section> from, String key) {
        List<String> edited = new ArrayList<>(lines);
        from.stream()
                .flatMap(section -> section.items().stream())
                .filter(item -> item.key().equals(key))
                .forEach(item -> edited.set(item.line(), ""));
        return edited.removeIf(String::isEmpty) ? new ConfigText(edited) : this;
    }

    /** Removes a section with the comments inside it, and one blank line before it. */
    public ConfigText without(Section section) {
        List<String> edited = new ArrayList<>(lines);
        boolean followsBlank =
                section.first() > 0 && lines.get(section.first() - 1).isBlank();
        edited.subList(section.first() - (followsBlank ? 1 : 0), section.last() + 1)
                .clear();
        return new ConfigText(edited);
    }

    /** Replaces all sections with a path by those of another file. Both files must have such a section. */
    public ConfigText withSectionsOf(ConfigText other, String path) {
        List<String> edited = new ArrayList<>(lines);
        List<Section> own = sections(path);
        for (int index = own.size() - 1; index >= 0; index--) {
            edited.subList(own.get(index).first(), own.get(index).last() + 1).clear();
        }
        edited.addAll(
                own.get(0).first(),
                other.sections(path).stream()
                        .flatMap(section -> other.lines.subList(section.first(), section.last() + 1).stream())
                        .map(line -> line.endsWith("\n") ? line : line + "\n")
                        .toList());
        return new ConfigText(edited);
    }

    /** Appends the sections with a path from another file. */
    public ConfigText withAppended(ConfigText other, String path) {
        List<String> edited = new ArrayList<>(lines);
        for (Section section : other.sections(path)) {
            edited.add(other.line(section, "", ""));
            edited.addAll(other.lines.subList(section.first(), section.last() + 1));
        }
        edited.replaceAll(line -> line.endsWith("\n") ? line : line + "\n");
        return new ConfigText(edited);
    }

    /** Inserts a section after another one, with the same name and layout. */
    public ConfigText withSibling(Section sibling, List<String> content) {
        List<String> added = new ArrayList<>(List.of(line(sibling, "", ""), lines.get(sibling.first())));
        content.forEach(text -> added.add(line(sibling, innerIndent(sibling), text)));
        added.add(lines.get(sibling.last()));
        List<String> edited = new ArrayList<>(lines);
        edited.addAll(sibling.last() + 1, added);
        return new ConfigText(edited);
    }

    /** Appends a new section to the content of another one. */
    public ConfigText withChild(Section parent, String name, List<String> content) {
        String indent = innerIndent(parent);
        List<String> added = new ArrayList<>(List.of(line(parent, indent, name + " {")));
        content.forEach(text -> added.add(line(parent, indent + indent, text)));
        added.add(line(parent, indent, "}"));
        List<String> edited = new ArrayList<>(lines);
        edited.addAll(parent.last(), added);
        return new ConfigText(edited);
    }

    private String innerIndent(Section section) {
        return section.items().isEmpty()
                ? indent(lines.get(section.first())) + "    "
                : indent(lines.get(section.items().get(0).line()));
    }

    private String line(Section section, String indent, String text) {
        String ending = lines.get(Math.max(0, section.first())).endsWith("\r\n") ? "\r\n" : "\n";
        return indent + new String(text.getBytes(UTF_8), ISO_8859_1) + ending;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConfigText that && lines.equals(that.lines);
    }

    @Override
    public int hashCode() {
        return lines.hashCode();
    }

    @Override
    public String toString() {
        return "config_version " + version();
    }
}
