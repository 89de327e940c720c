package carousel.config.internal.grammar;

/** Handles the lines of one open section. */
public interface SectionHandler {

    /** Handles a {@code key: value} line. */
    void item(String key, String value) throws InvalidLineException;

    /** Returns the handler for a subsection. {@code path} is the subsection's full dotted path. */
    SectionHandler child(String path) throws InvalidLineException;

    /** Handles the closing brace. */
    default void end() throws InvalidLineException {}
}
