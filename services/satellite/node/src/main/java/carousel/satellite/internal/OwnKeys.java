package carousel.satellite.internal;

import carousel.api.cfg.ReloadResult;
import carousel.api.cmap.CmapValue;
import carousel.api.config.ConfigurationProblem;
import carousel.satellite.link.ReadablePrefixes;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The cmap keys that describe the satellite itself. They replace the parent's keys of the same names. */
final class OwnKeys {
    static final String PREFIX = "runtime.satellite.";
    static final String PARENT = PREFIX + "parent";

    /** The key from which {@code corosync-quorumtool} reads the local node id. */
    private static final String THIS_NODE = "runtime.votequorum.this_node_id";

    /**
     * A nodelist entry for the satellite; without it, {@code corosync-cfgtool -s} takes the first node for the local
     * one. The index is high, so that clients that count from 0, such as Pacemaker, do not see it as a ring node.
     */
    private static final String NODELIST_ENTRY = "nodelist.node.65535.nodeid";

    /**
     * The key for the error of the last reload. Newer versions of {@code corosync-cfgtool -R} derive their exit status
     * from it.
     */
    private static final String RELOAD_ERROR = "config.reload_error_message";

    private static final String RELOAD_STATUS = "config.reload_status";
    private static final int RELOAD_APPLIED = 1;
    private static final int RELOAD_REJECTED = 7;
    private static final int MAX_ERROR_CHARACTERS = 4096;

    private OwnKeys() {}

    /** Returns whether the satellite answers for this key itself. The parent's value is then never shown. */
    static boolean isOwn(String key) {
        return key.startsWith(PREFIX)
                || key.equals(THIS_NODE)
                || key.equals(NODELIST_ENTRY)
                || key.equals(RELOAD_ERROR)
                || key.equals(RELOAD_STATUS);
    }

    /**
     * Returns all cmap keys that the satellite supplies itself.
     *
     * @param readable the key prefixes that the parent lets the satellite read, or null while they are unknown
     * @param lastReload the result of the last reload, or null before the first
     */
    static NavigableMap<String, CmapValue> of(
            int nodeId, int parentId, @Nullable ReadablePrefixes readable, @Nullable ReloadResult lastReload) {
        NavigableMap<String, CmapValue> keys = new TreeMap<>();
        keys.put(PREFIX + "nodeid", id(nodeId));
        keys.put(THIS_NODE, id(nodeId));
        keys.put(NODELIST_ENTRY, id(nodeId));
        keys.put(PARENT, id(parentId));
        if (readable != null) {
            keys.put(ReadablePrefixes.KEY, CmapValue.of(readable.format()));
        }
        if (lastReload != null) {
            keys.put(RELOAD_STATUS, CmapValue.signed32(lastReload.isApplied() ? RELOAD_APPLIED : RELOAD_REJECTED));
        }
        if (lastReload != null && !lastReload.isApplied()) {
            String error = lastReload.problems().stream()
                    .map(ConfigurationProblem::toString)
                    .collect(Collectors.joining("; "));
            keys.put(RELOAD_ERROR, CmapValue.of(error.substring(0, Math.min(error.length(), MAX_ERROR_CHARACTERS))));
        }
        return keys;
    }

    static CmapValue id(int nodeId) {
        return CmapValue.unsigned32(Integer.toUnsignedLong(nodeId));
    }
}
