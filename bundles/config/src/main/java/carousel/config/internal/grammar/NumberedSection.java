package carousel.config.internal.grammar;

/**
 * A repeatable section whose instances are numbered from 0 in file order: {@code nodelist.node} (config reference 4.3)
 * and {@code sam.application}.
 */
final class NumberedSection implements Section {
    private final ConfigurationKeys keys;
    private final String path;
    private final String storedPath;

    NumberedSection(ConfigurationKeys keys, String path, int position) {
        this.keys = keys;
        this.path = path;
        this.storedPath = path + "." + position;
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    public void item(String key, String value) throws InvalidLineException {
        KeyRules.store(keys, path, key, storedPath + "." + key, value);
    }

    @Override
    public Section child(String childPath) {
        return new PrefixedSection(keys, childPath, storedPath + childPath.substring(path.length()));
    }
}
