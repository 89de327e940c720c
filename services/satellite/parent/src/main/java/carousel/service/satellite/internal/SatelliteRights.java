package carousel.service.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.satellite.link.Call;
import carousel.satellite.link.PeerText;
import carousel.satellite.link.ReadablePrefixes;
import carousel.service.satellite.internal.config.Satellite;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides what one satellite may request from its parent. A request that is not allowed here is denied. Immutable.
 *
 * <p>The protocol has no requests that set votes, operate a quorum device, or kill, stop or reload a node. In the cmap, a
 * satellite writes only its own keys.
 */
final class SatelliteRights {
    static final int MAX_OWN_KEYS = 256;
    static final int MAX_OWN_BYTES = 64 << 10;

    /** Prefixes that every satellite may read: Corosync's tools need them, and {@code uidgid.} admits local users. */
    private static final List<String> READABLE_BY_ALL = List.of(
            "totem.",
            "nodelist.",
            "quorum.",
            "uidgid.",
            "runtime.config.",
            "runtime.members.",
            "runtime.votequorum.",
            "runtime.satellite.");

    /**
     * Prefixes that may hold secrets: crypto keys, their paths, command lines and environments. No grant covers them.
     */
    private static final List<String> SECRETS = List.of(
            "totem.key", "maglev.hash_key", "maglev.command.", "satellites.", "sam.", "quorum.device.heuristics.");

    private final Satellite satellite;
    private final String ownPrefix;
    private final ReadablePrefixes readable;

    SatelliteRights(Satellite satellite) {
        this.satellite = satellite;
        ownPrefix = "satellite." + Integer.toUnsignedString(satellite.nodeId()) + ".";
        readable = new ReadablePrefixes(Stream.of(READABLE_BY_ALL, satellite.cmapRead(), List.of(ownPrefix))
                .flatMap(List::stream)
                .distinct()
                .toList());
    }

    Satellite satellite() {
        return satellite;
    }

    String ownPrefix() {
        return ownPrefix;
    }

    ReadablePrefixes readable() {
        return readable;
    }

    /**
     * Checks a request. The keys that an allowed iteration or tracker yields must still pass {@link #mayRead}.
     *
     * @throws CorosyncException ACCESS if the request is denied
     */
    void check(Call call) {
        if (call instanceof Call.Get get) {
            checkRead(get.key(), mayRead(get.key()));
        } else if (call instanceof Call.Entries entries) {
            checkRead(entries.prefix(), mayReadPartOf(entries.map(), entries.prefix()));
        } else if (call instanceof Call.Track track) {
            checkRead(track.key(), track.isPrefix() ? mayReadPartOf(track.map(), track.key()) : mayRead(track.key()));
        } else if (call instanceof Call.Put put) {
            checkWrite(put.key());
        } else if (call instanceof Call.Adjust adjust) {
            checkWrite(adjust.key());
        } else if (!(call instanceof Call.Untrack
                || call instanceof Call.Votes
                || call instanceof Call.Nodes
                || call instanceof Call.Addresses)) {
            throw denial("send the request", call.getClass().getSimpleName(), "it is not meant for satellites");
        }
    }

    /** Returns whether the satellite may read a key of the configuration map or the statistics map. */
    boolean mayRead(String key) {
        return readable.includes(key) && !isWithheld(key);
    }

    private boolean mayReadPartOf(CmapMap map, String prefix) {
        return readable.includesPartOf(map, prefix) && !isWithheld(prefix);
    }

    private static boolean isWithheld(String key) {
        return SECRETS.stream().anyMatch(key::startsWith);
    }

    private void checkRead(String key, boolean isAllowed) {
        if (!isAllowed) {
            throw denial(
                    "read",
                    key,
                    isWithheld(key)
                            ? "no satellite may read secrets"
                            : "add a prefix to cmap_read in the satellite's section of the parent's corosync.conf");
        }
    }

    private void checkWrite(String key) {
        if (!key.startsWith(ownPrefix)) {
            throw denial("write", key, "it may write only keys that begin with \"" + ownPrefix + "\"");
        }
    }

    private CorosyncException denial(String action, String object, String reason) {
        return new CorosyncException(
                CorosyncStatus.ACCESS,
                "Satellite " + satellite + " may not " + action + " \"" + PeerText.printable(object) + "\": " + reason
                        + ".");
    }

    /**
     * Checks that a write does not let the satellite fill its parent's heap.
     *
     * @param present the keys below {@link #ownPrefix}
     * @throws CorosyncException TOO_BIG if the keys would exceed a limit
     */
    void checkQuota(Map<String, CmapValue> present, String key, CmapValue value) {
        Map<String, CmapValue> after = new HashMap<>(present);
        after.put(key, value);
        long bytes = after.entrySet().stream()
                .mapToLong(entry -> entry.getKey().length() + sizeBytes(entry.getValue()))
                .sum();
        if (after.size() > MAX_OWN_KEYS || bytes > MAX_OWN_BYTES) {
            throw new CorosyncException(
                    CorosyncStatus.TOO_BIG,
                    "Satellite " + satellite + " may store at most " + MAX_OWN_KEYS + " keys and " + MAX_OWN_BYTES
                            + " bytes below " + ownPrefix + " Delete keys first.");
        }
    }

    /** Returns the size of a value's content. */
    static long sizeBytes(CmapValue value) {
        if (value instanceof CmapValue.StringValue string) {
            return string.text().getBytes(StandardCharsets.UTF_8).length;
        }
        return value instanceof CmapValue.BinaryValue binary ? binary.bytes().length : Long.BYTES;
    }
}
