package carousel.text.value;

import java.util.ArrayList;
import java.util.List;

/**
 * The definitions of related keys. Declare a table as a constant, in the class that has the constants of its keys.
 * {@code cnf/generate-reference} finds every such table. Only that class's static initializer may add keys.
 */
public final class KeyTable {
    private final String id;
    private final String section;
    private final List<Key> keys = new ArrayList<>();

    /**
     * Creates an empty table.
     *
     * @param id the name of a generated section in {@code docs/reference/configuration-keys.md}. The manual joins the
     *     tables that have the same id.
     * @param section the path of a section of corosync.conf, or the name of a settings file
     */
    public KeyTable(String id, String section) {
        this.id = id;
        this.section = section;
    }

    /** Adds a key and returns it. */
    public Key add(Key key) {
        keys.add(key);
        return key;
    }

    public String id() {
        return id;
    }

    public String section() {
        return section;
    }

    public List<Key> keys() {
        return List.copyOf(keys);
    }

    /** Returns a key's name within the section. Its definition may give either that name or the full path. */
    public String nameOf(Key key) {
        return key.name().startsWith(section + ".") ? key.name().substring(section.length() + 1) : key.name();
    }

    /** Returns the names of the keys within the section. */
    public List<String> names() {
        List<String> names = new ArrayList<>();
        for (Key key : keys) {
            names.add(nameOf(key));
        }
        return List.copyOf(names);
    }
}
