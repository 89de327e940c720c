package carousel.api.knet;

import carousel.api.internal.knet.ConnectivitySettings;
import java.util.List;

/**
 * The measurements of one node: one row of the connectivity matrix.
 *
 * @param nodeId the node that measured
 * @param ageMillis the time since its last report arrived; 0 for the local node
 * @param configVersion its {@link ConnectivitySettings#configVersion}
 * @param configDigest its {@link ConnectivitySettings#configDigest}
 * @param pauseCount how often its event loop has run more than 200 ms late
 * @param lastPauseMillis the length of the last such pause, or 0 if there was none
 * @param lastPauseAgeMillis the time from the end of that pause until the snapshot, or 0 if there was none
 * @param peers its measurements of each peer, in id order
 */
public record NodeReport(
        int nodeId,
        long ageMillis,
        long configVersion,
        int configDigest,
        int pauseCount,
        long lastPauseMillis,
        long lastPauseAgeMillis,
        List<PeerReport> peers) {
    /** Copies the list. */
    public NodeReport {
        peers = List.copyOf(peers);
    }
}
