package carousel.config.internal.grammar;

/**
 * An unknown subsection of a numbered section. Its keys are stored as strings under the parent's number. This
 * deliberately differs from Corosync, which drops the subsection's name and advances to the next node at its closing
 * brace.
 */
record PrefixedSection(ConfigurationKeys keys, String path, String storedPath) implements SectionHandler {
    @Override
    public void item(String key, String value) throws InvalidLineException {
        keys.putText(storedPath + "." + key, value);
    }

    @Override
    public SectionHandler child(String childPath) {
        return new PrefixedSection(keys, childPath, storedPath + childPath.substring(path.length()));
    }
}
