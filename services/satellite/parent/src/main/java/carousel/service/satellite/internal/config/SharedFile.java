package carousel.service.satellite.internal.config;

import carousel.text.net.SatelliteSection;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

/**
 * Writes the corosync.conf that all satellites share. It copies only the keys that it names, so that no secret of the
 * ring reaches a satellite, and all parents write the same text.
 */
public final class SharedFile {
    private static final String INDENT = "    ";
    private static final String SECRETFILE = "satellites.secretfile";
    private static final String EXTRA_SECRETFILE = "satellites.extra_secretfile";
    private static final String CERTFILE = "satellites.certfile";
    private static final String CAFILE = "satellites.cafile";

    private final NavigableMap<String, String> keys;
    private final List<String> lines = new ArrayList<>();

    private SharedFile(NavigableMap<String, String> keys) {
        this.keys = keys;
    }

    /**
     * Returns the file, without a final line break.
     *
     * @param keys the keys of a parent's configuration
     * @param tokenMillis the ring's effective token timeout
     */
    public static String of(NavigableMap<String, String> keys, long tokenMillis) {
        SharedFile file = new SharedFile(keys);
        file.lines.add("# The corosync.conf of all satellites, from \"carousel satellites config\" on a parent.");
        file.addTotem(tokenMillis);
        file.addSatellites();
        return String.join("\n", file.lines);
    }

    private void addTotem(long tokenMillis) {
        lines.add("totem {");
        lines.add(INDENT + "version: 2");
        copy(INDENT, "totem.cluster_name");
        lines.add(INDENT + "token: " + tokenMillis);
        lines.add("}");
    }

    private void addSatellites() {
        lines.add("");
        lines.add("satellites {");
        if (keys.containsKey(CERTFILE)) {
            // The parent's own certificate and key must stay on the parent.
            lines.add(INDENT + "# Put each satellite's own certificate and key, and the authority, into these files.");
            lines.add(INDENT + "certfile: /etc/corosync/satellite.pem");
            lines.add(INDENT + "keyfile: /etc/corosync/satellite.key");
        } else {
            lines.add(INDENT + "# Copy the join secret to this file.");
            copy(INDENT, SECRETFILE);
        }
        copy(INDENT, CAFILE);
        copy(INDENT, EXTRA_SECRETFILE);
        for (String section : SatelliteSection.subsections(keys)) {
            lines.add(INDENT + section + " {");
            for (String key : SatelliteSection.KEYS.names()) {
                copy(INDENT + INDENT, SatelliteSection.PREFIX + section + "." + key);
            }
            lines.add(INDENT + "}");
        }
        lines.add("}");
    }

    private void copy(String indent, String path) {
        String value = keys.get(path);
        if (value != null) {
            lines.add(indent + path.substring(path.lastIndexOf('.') + 1) + ": " + value);
        }
    }
}
