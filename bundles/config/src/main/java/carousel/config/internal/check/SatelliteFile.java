package carousel.config.internal.check;

import carousel.api.internal.diagnosis.Problem;
import carousel.config.internal.keys.QuorumKeys;
import carousel.text.net.SatelliteSection;
import java.util.NavigableMap;
import java.util.Optional;

/** Recognises the corosync.conf of a satellite, with which any other distribution forms a cluster of its own. */
public final class SatelliteFile {
    /** The bundle that makes a node a satellite: a node outside the ring, without links, crypto or compression. */
    public static final String BUNDLE = "carousel.satellite";

    private static final String FIRST_NODE = "nodelist.node.0.";
    private static final String SECOND_NODE = "nodelist.node.1.";

    private SatelliteFile() {}

    /** Returns the problem that a node without {@link #BUNDLE} has if these keys are those of a satellite. */
    public static Optional<Problem> problemOfRingMember(NavigableMap<String, String> keys) {
        boolean isShared = SatelliteSection.isSharedFile(keys);
        if (!isShared && !resemblesOwnFile(keys)) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                Problem.Severity.WARNING,
                "satellite_file",
                "",
                "corosync.conf looks like a satellite's file, but this distribution is no satellite, so the node forms"
                        + " a cluster of its own.",
                "Install the package carousel-satellite instead. For a ring member, add "
                        + (isShared ? "a nodelist." : "a quorum provider.")));
    }

    /** Returns whether the file has only one node and credentials, but no quorum provider and no satellites. */
    private static boolean resemblesOwnFile(NavigableMap<String, String> keys) {
        return has(keys, FIRST_NODE)
                && !has(keys, SECOND_NODE)
                && !keys.containsKey(QuorumKeys.PROVIDER.name())
                && SatelliteSection.subsections(keys).isEmpty()
                && has(keys, SatelliteSection.PREFIX);
    }

    private static boolean has(NavigableMap<String, String> keys, String prefix) {
        return !keys.subMap(prefix, prefix + Character.MAX_VALUE).isEmpty();
    }
}
