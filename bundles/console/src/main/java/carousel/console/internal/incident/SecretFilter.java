package carousel.console.internal.incident;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.console.internal.support.JsonBytes;
import carousel.console.internal.view.ConsoleReport;
import carousel.console.internal.view.Timeline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes one node's secrets from pages and incident archives. It learns them from the configuration, and masks
 * them in other files as well, because logs quote the output of applications and may have been written by an earlier
 * version. The configuration must therefore come first. Thread-safe, except for {@link #removeFrom}.
 *
 * <p>A name from the visible part of the configuration is never masked. Asterisks in its place would hide what a
 * message is about, and would reveal that the secret equals the name.
 */
public final class SecretFilter {
    private static final String OMITTED = "(left out)";
    private static final String SEPARATOR = " = ";
    private static final byte MASK = '*';

    /** Shorter values, such as "1" or "true", are not masked, because they also occur in unrelated text. */
    private static final int MIN_MASKED_BYTES = 6;

    private static final Pattern ENVIRONMENT = Pattern.compile(".*\\.environment\\..*");
    private static final Pattern COMMAND_LINE = Pattern.compile(
            "sam\\..*\\.(command|arguments|java_options|health)|maglev\\.command\\..*|.*\\.heuristics\\.exec_.*");
    private static final Pattern SECRET_NAME =
            Pattern.compile(".*(key|pwd|pass|auth|community)|.*(secret|passw|passphrase|credential|webhook)[^.]*");

    /** Matches what a health check sends, which may be a login, and a path with a query. Applies to KEY=VALUE. */
    private static final Pattern CHECK_REQUEST =
            Pattern.compile("maglev\\.check\\.[^=]*\\.(send=|send_hex=|path=.*\\?)");

    /** Matches keys that end in "token", except in Corosync's own sections, where "token" is a timeout. */
    private static final Pattern TOKEN_NAME = Pattern.compile("(?!totem\\.|runtime\\.).*token");

    /** Matches a URL. Group 1 is the user and password; group 2 is everything after the host. */
    private static final Pattern URL =
            Pattern.compile("://(?:([!-~&&[^/\"]]{1,512})@)?[!-~&&[^/?\"\\\\]]*+[/?]?([!-~&&[^\"\\\\]]*+)");

    private static final Pattern WORD_SEPARATOR = Pattern.compile("[\\s=:'\"]+");

    /** Matches an argument such as "cluster", which the node's own messages may contain by chance. */
    private static final Pattern PLAIN_WORD = Pattern.compile("[A-Za-z][a-z]*");

    /** Matches a line of an application's output in the log or the flight data. Group 1 is that line. */
    private static final Pattern OUTPUT = Pattern.compile("Output of [^\\s:]+: ([^\\n\\x00]*+)");

    private static final Pattern NAME_SEPARATOR = Pattern.compile("[\\s,]+");

    // In these collections, each char of a string holds one byte of the UTF-8 encoding.

    /** The secrets to mask everywhere. */
    private final Set<String> values = new HashSet<>();

    /** The plain words from command lines and environments. They are masked only in an application's output. */
    private final Set<String> words = new HashSet<>();

    /** The names that contain a secret or a word. */
    private final Set<String> names = new HashSet<>();

    /** Returns a filter that masks the secrets among these keys and values. */
    public static SecretFilter of(Map<String, String> configuration) {
        SecretFilter filter = new SecretFilter();
        filter.learn(configuration.entrySet());
        return filter;
    }

    private void learn(Collection<Map.Entry<String, String>> configuration) {
        Set<String> visible = new HashSet<>();
        for (Map.Entry<String, String> setting : configuration) {
            String key = setting.getKey();
            String value = setting.getValue();
            visible.addAll(List.of(key.split("\\.")));
            if (!isSecret(key.toLowerCase(Locale.ROOT), value)) {
                NAME_SEPARATOR.splitAsStream(value).forEach(visible::add);
            } else if (!value.equals(OMITTED)) {
                remember(key, value);
            }
        }
        visible.stream()
                .map(SecretFilter::bytesOf)
                .filter(name -> Stream.concat(values.stream(), words.stream()).anyMatch(name::contains))
                .forEach(names::add);
    }

    /** Returns the value of a configuration key, or a placeholder if it is a secret. */
    public static String visibleValue(String key, String value) {
        return isSecret(key.toLowerCase(Locale.ROOT), value) ? OMITTED : value;
    }

    /** Removes the secret values from {@code KEY = VALUE} lines, and remembers them for masking other files. */
    private String omitFromConfiguration(String lines) {
        StringBuilder result = new StringBuilder();
        List<Map.Entry<String, String>> settings = new ArrayList<>();
        lines.lines().forEach(line -> {
            int separator = line.indexOf(SEPARATOR);
            String key = separator < 0 ? line : line.substring(0, separator);
            String value = separator < 0 ? "" : line.substring(separator + SEPARATOR.length());
            boolean isSecret = isSecret(key.toLowerCase(Locale.ROOT), value);
            settings.add(Map.entry(key, value));
            result.append(isSecret ? key + SEPARATOR + OMITTED : line).append('\n');
        });
        learn(settings);
        return result.toString();
    }

    private static boolean isSecret(String key, String value) {
        return ENVIRONMENT.matcher(key).matches()
                || (COMMAND_LINE.matcher(key).matches() && !value.matches("alive|heartbeat"))
                || SECRET_NAME.matcher(key).matches()
                || TOKEN_NAME.matcher(key).matches()
                || CHECK_REQUEST.matcher(key + "=" + value).lookingAt()
                || value.contains("://");
    }

    private void remember(String key, String value) {
        String lowerKey = key.toLowerCase(Locale.ROOT);
        boolean isCommandLine = COMMAND_LINE.matcher(key).matches();
        boolean mayBeOrdinary = (isCommandLine || ENVIRONMENT.matcher(key).matches())
                && !SECRET_NAME.matcher(lowerKey).matches()
                && !TOKEN_NAME.matcher(lowerKey).matches();
        remember(value, mayBeOrdinary);
        URL.matcher(value)
                .results()
                .filter(url -> url.group(1) != null)
                .forEach(url -> remember(url.group(1).substring(url.group(1).indexOf(':') + 1), false));
        if (isCommandLine) {
            // Also mask each argument separately, because applications often print an argument that they reject.
            // Options and paths are not masked.
            WORD_SEPARATOR
                    .splitAsStream(value)
                    .skip(key.endsWith("command") || key.endsWith("health") ? 1 : 0)
                    .filter(word -> !word.startsWith("-") && !word.startsWith("/"))
                    .forEach(word -> remember(word, true));
        }
    }

    private void remember(String value, boolean mayBeOrdinary) {
        String bytes = bytesOf(value);
        if (bytes.length() >= MIN_MASKED_BYTES) {
            (mayBeOrdinary && PLAIN_WORD.matcher(value).matches() ? words : values).add(bytes);
        }
    }

    private static String bytesOf(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    /** Overwrites each occurrence of a secret within a range, unless the occurrence is a part of a name. */
    private void mask(byte[] content, String text, String secret, int begin, int end) {
        for (int at = text.indexOf(secret, begin, end); at >= 0; at = text.indexOf(secret, at + 1, end)) {
            if (!isInName(text, at, secret)) {
                Arrays.fill(content, at, at + secret.length(), MASK);
            }
        }
    }

    private boolean isInName(String text, int at, String secret) {
        for (String name : names) {
            for (int offset = name.indexOf(secret); offset >= 0; offset = name.indexOf(secret, offset + 1)) {
                if (text.startsWith(name, at - offset)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Overwrites the remembered values, and the user and path of URLs. The length does not change, so binary flight
     * data stays readable.
     */
    private void mask(byte[] content) {
        String text = new String(content, ISO_8859_1);
        values.forEach(value -> mask(content, text, value, 0, text.length()));
        OUTPUT.matcher(text)
                .results()
                .forEach(output -> words.forEach(word -> mask(content, text, word, output.start(1), output.end(1))));
        Matcher url = URL.matcher(text);
        while (url.find()) {
            for (int group = 1; group <= url.groupCount(); group++) {
                if (url.start(group) >= 0) {
                    Arrays.fill(content, url.start(group), url.end(group), MASK);
                }
            }
        }
    }

    /** Returns a file of a node's diagnostics without secrets. May overwrite {@code content}. */
    byte[] removeFrom(String file, byte[] content) {
        return switch (file) {
            case NodeDiagnostics.CONFIGURATION ->
                omitFromConfiguration(new String(content, UTF_8)).getBytes(UTF_8);
            case NodeDiagnostics.DETAILS ->
                content.length == 0
                        ? content
                        : JsonBytes.of(maskEvents(JsonBytes.readComplete(content, ConsoleReport.Details.class)));
            case NodeDiagnostics.DATAGRAMS -> content; // holds only numbers and addresses, no secrets
            default -> {
                mask(content);
                yield content;
            }
        };
    }

    /**
     * Masks secrets in the event messages only. Masking the whole JSON could corrupt a number or field name that
     * happens to match a secret.
     */
    public ConsoleReport.Details maskEvents(ConsoleReport.Details details) {
        List<Timeline.Event> events = details.events().stream()
                .map(event -> event.withText(masked(event.text())))
                .toList();
        return new ConsoleReport.Details(details.bundles(), events, details.traffic());
    }

    /** Returns the text with asterisks instead of the secrets. */
    public String masked(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        mask(bytes);
        return new String(bytes, UTF_8);
    }
}
