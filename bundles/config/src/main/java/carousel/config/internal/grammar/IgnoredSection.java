package carousel.config.internal.grammar;

/** Skips a section whose opening line was invalid, so that its closing brace does not close another section. */
final class IgnoredSection implements SectionHandler {
    @Override
    public void item(String key, String value) {}

    @Override
    public SectionHandler child(String path) {
        return this;
    }
}
