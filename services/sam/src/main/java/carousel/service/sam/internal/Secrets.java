package carousel.service.sam.internal;

import carousel.api.sam.Application;
import java.util.Comparator;
import java.util.List;

/** Keeps the environment of an application out of the node's log. */
final class Secrets {
    /** Shorter values, such as {@code 1} or {@code yes}, are too short for secrets and occur in unrelated text. */
    private static final int MIN_SECRET_LENGTH = 4;

    private Secrets() {}

    /** Replaces each value of the application's {@code environment} in a line of its output. */
    static String mask(String line, Application application) {
        // The longest value goes first, because it may contain a shorter one.
        List<String> values = application.environment().values().stream()
                .flatMap(String::lines)
                .filter(value -> value.length() >= MIN_SECRET_LENGTH)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        String masked = line;
        for (String value : values) {
            masked = masked.replace(value, "***");
        }
        return masked;
    }
}
