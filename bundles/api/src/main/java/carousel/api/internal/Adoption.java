package carousel.api.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.config.FailureDetection;
import java.nio.file.Path;

/**
 * Keeps the failure detection of a cluster that {@code carousel cluster adopt} has taken over. A managed node has the
 * quorum lease by default, unless it has the {@link #marker}. Releases up to 0.8.0 wrote no marker, so their clusters
 * keep the lease.
 */
public final class Adoption {
    /** The value of {@link FailureDetection#LEASE_REASON_KEY} on a managed node without the marker. */
    public static final String MANAGED_REASON = "the cluster is managed";

    private Adoption() {}

    /**
     * Returns the marker file for a corosync.conf. It is outside the directory {@code carousel-cluster}, so that all
     * users of {@code carousel check} can see it.
     */
    public static Path marker(Path configuration) {
        return configuration.resolveSibling("carousel-cluster.adopted");
    }

    /**
     * Returns whether a node that is being adopted gets the marker. The node follows the other managed nodes, unless
     * that would change its running mode.
     *
     * @param othersHaveMarker true for the first node of a cluster
     */
    public static boolean needsMarker(ClusterConfiguration running, boolean othersHaveMarker) {
        if (running.keys().containsKey(FailureDetection.KEY)) {
            return othersHaveMarker;
        }
        CmapValue reason = running.map().get(FailureDetection.LEASE_REASON_KEY);
        // A node runs with MANAGED_REASON here if its damaged state was deleted after the start.
        return reason == null || (othersHaveMarker && !reason.toString().equals(MANAGED_REASON));
    }
}
