package carousel.cluster.internal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.text.ConfigLine;
import carousel.text.ConfigParser;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable corosync.conf that can be edited. An edit keeps every other byte, including comments, indentation, line
 * endings and text that is not UTF-8. This class uses only the structure; the config bundle validates the content.
 */
public final class ConfigText {
    public static final int MAX_BYTES = 1 << 20;

    private static final Pattern NUMBER = Pattern.compile("[+]?[0-9]{1,18}");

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

    private final List<ConfigLine> lines = new ArrayList<>();
    private final List<Section> sections = new ArrayList<>();
    /** The first mistake in the syntax. Only an edit can have one, and its validation then rejects it. */
    private final @Nullable String mistake;
    /** The nodelist, once it has been read. Every request needs it several times. */
    private volatile @Nullable List<ListedNode> nodes;

    private ConfigText(byte[] content) {
        Deque<Section> open = new ArrayDeque<>();
        open.push(new Section("", -1, -1, new ArrayList<>()));
        ConfigParser parser = new ConfigParser(content);
        String firstMistake = null;
        while (parser.hasNext()) {
            ConfigLine line = parser.next();
            lines.add(line);
            switch (line.kind()) {
                case OPEN -> open.push(new Section(line.path(), line.index(), line.index(), new ArrayList<>()));
                case ITEM -> open.element().items().add(new Item(line.name(), line.value(), line.index()));
                case CLOSE -> close(open.pop(), line.index());
                case OTHER -> {}
            }
            if (firstMistake == null && line.error() != null) {
                String advice = line.advice(true);
                firstMistake =
                        "line " + (line.index() + 1) + ": " + line.error() + (advice == null ? "" : "; " + advice);
            }
        }
        mistake = firstMistake == null && parser.errorAtEnd() != null
                ? "the section in line " + (open.element().first() + 1) + " has no closing brace"
                : firstMistake;
        close(open.getLast(), lines.size());
    }

    /** @param lines the lines with their line endings, with one character for each byte */
    private ConfigText(List<String> lines) {
        this(String.join("", lines).getBytes(ISO_8859_1));
    }

    private void close(Section section, int last) {
        sections.add(new Section(section.path(), section.first(), last, section.items()));
    }

    /** Parses a file. The exception's message names the mistake, but not the file. */
    public static ConfigText parse(Bytes content) throws IOException {
        byte[] bytes = content.array();
        if (bytes.length > MAX_BYTES) {
            throw new IOException("it has more than " + MAX_BYTES + " bytes");
        }
        ConfigText text = new ConfigText(bytes);
        if (text.mistake != null) {
            throw new IOException(text.mistake);
        }
        return text;
    }

    public Bytes bytes() {
        return new Bytes(String.join("", copyOfLines()).getBytes(ISO_8859_1));
    }

    private List<String> copyOfLines() {
        return lines.stream().map(ConfigLine::bytes).collect(Collectors.toCollection(ArrayList::new));
    }

    private Stream<String> linesOf(Section section) {
        return lines.subList(section.first(), section.last() + 1).stream().map(ConfigLine::bytes);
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
                .map(ConfigLine::text)
                .takeWhile(line -> line.isEmpty() || line.startsWith("#"))
                .toList();
    }

    /** Returns whether both files begin with the same comments. */
    public boolean hasHeaderOf(ConfigText other) {
        return header().equals(other.header());
    }

    /** Returns whether any line contains an ASCII string. */
    public boolean contains(String text) {
        return lines.stream().anyMatch(line -> line.bytes().contains(text));
    }

    /** Replaces an ASCII string in all comments. */
    public ConfigText withCommentReplaced(String old, String replacement) {
        return new ConfigText(lines.stream()
                .map(line -> line.isComment() ? line.bytes().replace(old, replacement) : line.bytes())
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
        List<String> edited = copyOfLines();
        String text = key + ": " + value;
        int end = section.first();
        for (Item item : section.items()) {
            end = item.line();
            if (item.key().equals(key)) {
                edited.set(end, line(section, lines.get(end).indent(), text));
            }
        }
        if (section.value(key).isEmpty()) {
            edited.add(end + 1, line(section, innerIndent(section), text));
        }
        return new ConfigText(edited);
    }

    /** Replaces the key and the value of one line. All lines keep their indexes. */
    public ConfigText withReplaced(Section section, Item item, String key, String value) {
        List<String> edited = copyOfLines();
        edited.set(item.line(), line(section, lines.get(item.line()).indent(), key + ": " + value));
        return new ConfigText(edited);
    }

    /** Removes a key from all sections with this path. */
    public ConfigText without(String path, String key) {
        return without(sections(path), key);
    }

    public ConfigText without(List<Section> from, String key) {
        List<String> edited = copyOfLines();
        from.stream()
                .flatMap(section -> section.items().stream())
                .filter(item -> item.key().equals(key))
                .forEach(item -> edited.set(item.line(), ""));
        return edited.removeIf(String::isEmpty) ? new ConfigText(edited) : this;
    }

    /** Removes a section with the comments inside it, and one blank line before it. */
    public ConfigText without(Section section) {
        List<String> edited = copyOfLines();
        boolean followsBlank =
                section.first() > 0 && lines.get(section.first() - 1).text().isEmpty();
        edited.subList(section.first() - (followsBlank ? 1 : 0), section.last() + 1)
                .clear();
        return new ConfigText(edited);
    }

    /** Replaces all sections with a path by those of another file. Both files must have such a section. */
    public ConfigText withSectionsOf(ConfigText other, String path) {
        List<String> edited = copyOfLines();
        List<Section> own = sections(path);
        for (int index = own.size() - 1; index >= 0; index--) {
            edited.subList(own.get(index).first(), own.get(index).last() + 1).clear();
        }
        edited.addAll(
                own.get(0).first(),
                other.sections(path).stream()
                        .flatMap(other::linesOf)
                        .map(line -> line.endsWith("\n") ? line : line + "\n")
                        .toList());
        return new ConfigText(edited);
    }

    /** Appends the sections with a path from another file. */
    public ConfigText withAppended(ConfigText other, String path) {
        List<String> edited = copyOfLines();
        for (Section section : other.sections(path)) {
            edited.add(other.line(section, "", ""));
            other.linesOf(section).forEach(edited::add);
        }
        edited.replaceAll(line -> line.endsWith("\n") ? line : line + "\n");
        return new ConfigText(edited);
    }

    /** Inserts a section after another one, with the same name and layout. */
    public ConfigText withSibling(Section sibling, List<String> content) {
        List<String> added = new ArrayList<>(
                List.of(line(sibling, "", ""), lines.get(sibling.first()).bytes()));
        content.forEach(text -> added.add(line(sibling, innerIndent(sibling), text)));
        added.add(lines.get(sibling.last()).bytes());
        List<String> edited = copyOfLines();
        edited.addAll(sibling.last() + 1, added);
        return new ConfigText(edited);
    }

    /** Appends a new section to the content of another one. */
    public ConfigText withChild(Section parent, String name, List<String> content) {
        String indent = innerIndent(parent);
        List<String> added = new ArrayList<>(List.of(line(parent, indent, name + " {")));
        content.forEach(text -> added.add(line(parent, indent + indent, text)));
        added.add(line(parent, indent, "}"));
        List<String> edited = copyOfLines();
        edited.addAll(parent.last(), added);
        return new ConfigText(edited);
    }

    private String innerIndent(Section section) {
        return section.items().isEmpty()
                ? lines.get(section.first()).indent() + "    "
                : lines.get(section.items().get(0).line()).indent();
    }

    private String line(Section section, String indent, String text) {
        String ending = lines.get(Math.max(0, section.first())).bytes().endsWith("\r\n") ? "\r\n" : "\n";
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
