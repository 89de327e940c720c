package carousel.text;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Recognises the passwords in a settings file. The rules are in {@code docs/reference/settings-files.md}. */
final class SettingsSecrets {
    private static final Pattern SECRET_KEY = Pattern.compile("(?i).*(passw(or)?d|passphrase|secret|credentials?"
            + "|(api|secret|access|auth)[._-]?(key|token))|(.*[._-])?(pass|pwd)"
            + "|snmp\\.(authentication|privacy|community)");

    /** The password of the signers' keystore, which has only certificates, protects no secret. */
    private static final String SIGNERS_PASSWORD = "carousel.signers.password";

    /** Matches a value that is no secret whatever its key: a switch, a small number, or SNMP's default community. */
    private static final Pattern PLAIN_VALUE = Pattern.compile("(?i)|true|false|yes|no|on|off|[0-9]{1,3}|public");

    private static final Pattern URL_WITH_PASSWORD =
            Pattern.compile("(?i)://[^\\s/:@]*+:[^\\s/@]++@|[?&;]password=[^&;]");

    /** Matches a URL with a user, a query, or a part of the path that is long enough for a token. */
    private static final Pattern URL_WITH_TOKEN = Pattern.compile("://[^/]*@|\\?.|(?<!/)/[^/]{16}");

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([\\w.]+|env:\\w+)(:-)?}");

    private SettingsSecrets() {}

    /** Returns the first line whose password is in the file itself, and not in a variable or property. */
    static Optional<SettingsLine> first(List<SettingsLine> lines) {
        Set<String> keys = lines.stream().map(SettingsLine::key).collect(Collectors.toSet());
        return lines.stream()
                .filter(line -> isSecret(line.key(), ownText(line.value(), keys)))
                .findFirst();
    }

    /** Removes the quotes, the escapes, and the references that lead out of the file. */
    private static String ownText(String value, Set<String> keys) {
        return REFERENCE
                .matcher(value)
                .replaceAll(match -> keys.contains(match.group(1)) ? Matcher.quoteReplacement(match.group()) : "")
                .replaceAll("[\"\\\\]", "");
    }

    private static boolean isSecret(String key, String value) {
        if (key.equals(SIGNERS_PASSWORD) || PLAIN_VALUE.matcher(value).matches()) {
            return false;
        }
        return SECRET_KEY.matcher(key).matches()
                || URL_WITH_PASSWORD.matcher(value).find()
                || (key.equals("webhook") && URL_WITH_TOKEN.matcher(value).find());
    }
}
