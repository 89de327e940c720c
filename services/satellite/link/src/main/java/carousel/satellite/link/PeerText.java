package carousel.satellite.link;

import carousel.text.Printable;

/** Makes text from another machine safe for the log. */
public final class PeerText {
    private static final int MAX_CHARACTERS = 500;

    private PeerText() {}

    /** Truncates the text and replaces the control characters, with which a peer could forge log lines. */
    public static String printable(String text) {
        return Printable.masked(text, MAX_CHARACTERS);
    }
}
