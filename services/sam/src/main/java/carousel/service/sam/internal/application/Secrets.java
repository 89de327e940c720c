package carousel.service.sam.internal.application;

import carousel.api.sam.Application;
import carousel.api.sam.Health;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Keeps the environment and the passwords of an application out of the node's log. */
final class Secrets {
    /** Shorter values, such as {@code 1} or {@code yes}, are not masked, because they also occur in unrelated text. */
    private static final int MIN_SECRET_LENGTH = 4;

    private static final Pattern URL_PASSWORD = Pattern.compile("://[^/:@]*+:([^/@]++)@");

    /** Matches {@code --password=VALUE} and {@code --api-key VALUE}, for example. */
    private static final Pattern SECRET_OPTION =
            Pattern.compile("(?i)(?:pass|pwd|secret|token|key)[\\w.-]{0,32}+[= ]['\"]?+([^\\s'\"]++)");

    private Secrets() {}

    /** Masks the application's environment values and passwords in a line of its output. */
    static String mask(String line, Application application) {
        String command = String.join(" ", application.command());
        String healthUrl = application.health() instanceof Health.Address address
                ? address.uri().toString()
                : "";
        Stream<String> passwords = Stream.concat(
                        application.environment().values().stream(), Stream.of(command, healthUrl))
                .flatMap(text -> Stream.concat(
                        URL_PASSWORD.matcher(text).results(),
                        SECRET_OPTION.matcher(text).results()))
                .map(match -> match.group(1));
        // Mask the longest value first, because it may contain a shorter one.
        List<String> values = Stream.concat(application.environment().values().stream(), passwords)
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
