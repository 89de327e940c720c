package carousel.text;

import java.util.List;
import java.util.regex.Pattern;

/** Hides the secrets in a setting, and leaves the rest of its value readable. */
public final class SecretValues {
    public static final String HIDDEN = "***";

    private static final String SECRET_WORD =
            "(?:pass|passw(?:or)?d|passphrase|pwd|secret|token|key|credentials?|auth)";

    /** A quoted string, or a word that ends before a quote or the next parameter of a URL. */
    private static final String ARGUMENT = "(?:\"[^\"]*+\"|'[^']*+'|(?:\\\\.|[^\\s\"'&]|&(?!\\w+=))++)";

    /** A client of MySQL or MariaDB, and its arguments up to the next one. */
    private static final String MYSQL = "\\b(?:mysql|mariadb)[\\w-]*+(?=\\s).*?\\s";

    /** MySQL's option for the password, which can follow the options without a value in one word. */
    private static final String MYSQL_PASSWORD = "-[ABCEHNXbcfnqrstvw]*+p";

    /**
     * Matches the settings whose whole value is secret. The section environment may be misspelt, and what a health
     * check sends may be a login.
     */
    private static final Pattern SECRET_SETTING = Pattern.compile("(?is)sam\\.(.*\\.)?env[a-z]*\\.[^]]*"
            + "|maglev\\.check\\..*\\.send(_hex)?|.*(" + SECRET_WORD + "|community|webhook)");

    /** Matches the settings that only look secret. */
    private static final Pattern PUBLIC_SETTING =
            Pattern.compile("totem\\.(token|secauth)|maglev\\.(vip\\.[^.]+\\.key|command\\..*)");

    /** Bounds the time for matching. A node rejects longer lines, but {@code cluster diff} reads any file. */
    private static final int MAX_LENGTH = 512;

    /** In each pattern, group 1 is the text before a secret, and the rest of the match is the secret. */
    private static final List<Pattern> SECRET_PARTS = List.of(
            // A slash in a password makes the URL invalid. After digits, it rather ends a port.
            Pattern.compile("(://[^\\s/:@]*+:)(?:[^\\s/]*|(?!\\d*+/)\\S*)(?=@)"),
            Pattern.compile("(://)[^\\s/:@]++(?=@[^\\s/@]*+(?!@))"),
            Pattern.compile("(?i)(" + SECRET_WORD + "=)" + ARGUMENT),
            Pattern.compile("(?i)(?<![\\w.-])(-[\\w.-]*" + SECRET_WORD + "\\s++)(?!-)" + ARGUMENT),
            Pattern.compile("(?i)((?:authorization|[\\w-]-" + SECRET_WORD + "):\\s*+(?:bearer |basic )?+)" + ARGUMENT),
            Pattern.compile("(\\bcurl\\b.*\\s(?:-[a-zA-Z]*?u\\s*+|--user[\\s=]++)[^\\s:]++:)" + ARGUMENT),
            // These short options have other meanings in other programs, as in "mkdir -p".
            Pattern.compile("(" + MYSQL + MYSQL_PASSWORD + ")" + ARGUMENT),
            Pattern.compile("(" + MYSQL + "([\"'])" + MYSQL_PASSWORD + ").+?(?=\\2)"),
            Pattern.compile("(\\b(?:sshpass|mongosh|check_mysql\\w*+)(?=\\s).*?\\s-p\\s*+)" + ARGUMENT),
            Pattern.compile("(\\bldap[a-z]++(?=\\s).*?\\s-w\\s*+)" + ARGUMENT),
            Pattern.compile("(\\b(?:redis|valkey|keydb)-cli\\b.*?\\s-a\\s++)" + ARGUMENT),
            Pattern.compile("(\\b(?:redis|valkey|keydb)-cli\\b.*?\\s(?i:auth)\\s++)[^;|&]*[^;|&\\s]"));

    private SecretValues() {}

    /** Returns the value of a key of corosync.conf, with {@link #HIDDEN} instead of each secret. */
    public static String hide(String name, String value) {
        if (value.length() > MAX_LENGTH) {
            return "(" + value.length() + " characters, too long for a line)";
        }
        if (!value.isEmpty()
                && SECRET_SETTING.matcher(name).matches()
                && !PUBLIC_SETTING.matcher(name).matches()) {
            return HIDDEN;
        }
        String shown = value;
        for (Pattern part : SECRET_PARTS) {
            shown = part.matcher(shown).replaceAll("$1" + HIDDEN);
        }
        return shown;
    }
}
