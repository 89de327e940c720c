package carousel.text.value;

import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The spellings of a boolean in Carousel's own sections and settings files. Corosync's keys keep Corosync's rules. */
public final class Booleans {
    private Booleans() {}

    /** Parses true, yes, on or 1, and false, no, off or 0, in any case. Returns empty for any other string. */
    public static Optional<Boolean> parse(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> Optional.of(true);
            case "false", "no", "off", "0" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /** Returns whether a property that is on by default has been turned off. Ignores surrounding white space. */
    public static boolean isOff(@Nullable String text) {
        return text != null && !parse(text.strip()).orElse(true);
    }
}
