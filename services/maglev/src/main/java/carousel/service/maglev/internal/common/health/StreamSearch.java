package carousel.service.maglev.internal.common.health;

/**
 * Searches a stream for a string. It keeps only the characters with which a match can begin, because the checks of all
 * backends can be in flight together.
 */
final class StreamSearch {
    private final String expected;
    private String tail = "";

    StreamSearch(String expected) {
        this.expected = expected;
    }

    /** Takes the next characters, and returns whether they complete a match. */
    boolean findsIn(String next) {
        String window = tail + next;
        tail = window.substring(Math.max(0, window.length() - expected.length()));
        return window.contains(expected);
    }
}
