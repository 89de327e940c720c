package carousel.cluster.internal.net;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.Revision;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Authenticates both sides of a join. The new node checks the member's TLS key against the fingerprint, and only then
 * sends the secret.
 */
public record JoinToken(String fingerprint, Bytes secret) {
    static final int SECRET_BYTES = 16;

    private static final Pattern FORMAT = Pattern.compile("crsl1-([0-9a-f]{40})-([0-9a-f]{32})");

    public static JoinToken parse(String text) throws ClusterException {
        Matcher parts = FORMAT.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw new ClusterException(
                    "The token is malformed. It has 79 characters and begins with CRSL1-; copy it again.");
        }
        return new JoinToken(parts.group(1), new Bytes(HexFormat.of().parseHex(parts.group(2))));
    }

    public String text() {
        return "CRSL1-" + fingerprint + "-" + HexFormat.of().formatHex(secret.array());
    }

    /** Returns the command line that uses this token at the node that issued it. */
    public String command(String subcommand, Revision revision, int issuerId) {
        return "carousel cluster " + subcommand + " " + revision.node(issuerId).firstAddress() + " " + text()
                + (revision.port() == Revision.DEFAULT_PORT ? "" : " --port " + revision.port());
    }
}
