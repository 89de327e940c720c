package carousel.config.internal.grammar;

/**
 * A repeatable section whose instances are numbered from 0 in file order: {@code nodelist.node} (config reference 4.3)
 * and {@code sam.application}.
 */
record NumberedSection(ConfigurationKeys keys, String path, int position) implements SectionHandler {

    @Override
    public void item(String key, String value) throws InvalidLineException {
        KeyRules.store(keys, path, key, path + "." + position + "." + key, value);
    }

    @Override
    public SectionHandler child(String childPath) {
        return new PrefixedSection(keys, childPath, path + "." + position + childPath.substring(path.length()));
    }
}
