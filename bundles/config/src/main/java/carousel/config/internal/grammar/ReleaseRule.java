package carousel.config.internal.grammar;

import java.lang.module.ModuleDescriptor.Version;
import org.jspecify.annotations.Nullable;

/**
 * A configuration check that Corosync added in some release, and that rejects input it accepted before. A violation is
 * an error if {@code totem.corosync_release} names that release or a later one. Without that key it is only a warning,
 * so that existing files keep working.
 *
 * @param errorMessage Corosync's error message
 * @param remark how this node interprets the input; empty if that is the same as before
 */
public record ReleaseRule(Version first, String errorMessage, String remark) {
    private static final Version DSCP = Version.parse("3.1.10");
    private static final Version STRICT_SECTIONS = Version.parse("3.1.10");
    private static final Version PING_TIMEOUT = Version.parse("3.1.8");

    /** The resolution of libknet's timers. */
    private static final int MIN_PING_TIMEOUT_MILLIS = 200;

    /** Returns the rule that forbids subsections in {@code parent}, or null if it may have subsections. */
    static @Nullable ReleaseRule ofSection(String parent) {
        String name = parent.startsWith("uidgid") ? "uidgid" : parent;
        boolean isClosed = name.equals("uidgid") || name.startsWith("totem.interface.member");
        return isClosed
                ? new ReleaseRule(STRICT_SECTIONS, "Subsections are not allowed within " + name + " section", "")
                : null;
    }

    /** Returns the release-specific check that a "key: value" line fails, or null if it passes all. */
    static @Nullable ReleaseRule ofItem(String path, String value, String line) {
        if (line.startsWith(":") && !line.startsWith(": ")) {
            return new ReleaseRule(STRICT_SECTIONS, "Key name can't be empty", "");
        }
        return path.equals(Dscp.KEY) && !Dscp.isAcceptedByCorosync(value)
                ? new ReleaseRule(
                        DSCP,
                        "Value of key \"" + path
                                + "\" is expected to be number (0..63) or symbolical dscp value, but \"" + value
                                + "\" was given",
                        "using " + Dscp.of(value))
                : null;
    }

    /** Returns the rule that a ping timeout violates, or null if it is long enough. */
    public static @Nullable ReleaseRule ofPingTimeout(int link, long millis, boolean isSet) {
        return millis < MIN_PING_TIMEOUT_MILLIS
                ? new ReleaseRule(
                        PING_TIMEOUT,
                        "The ping timeout of link " + link + " (" + millis + " ms"
                                + (isSet ? "" : ", token / knet_pong_count") + ") may not be less than ("
                                + MIN_PING_TIMEOUT_MILLIS + " ms).",
                        "")
                : null;
    }

    /** Returns the warning to log when the file fails this check but is accepted anyway. */
    String warning() {
        return "Corosync rejects this file since release " + first + ": " + errorMessage
                + (remark.isEmpty() ? "" : "; " + remark);
    }
}
