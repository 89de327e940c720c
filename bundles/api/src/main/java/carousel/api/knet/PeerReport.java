package carousel.api.knet;

import carousel.api.internal.knet.Connectivity;
import java.util.List;

/**
 * One node's measurements of one peer.
 *
 * @param nodeId the peer
 * @param kind the software that the peer last ran
 * @param route how data is sent to the peer
 * @param relayNodeId the node that forwards the data, or 0 unless the route is {@link Route#RELAYED}
 * @param unansweredMillis how long the peer has not responded on any path; see {@link Connectivity#unansweredNanos}
 * @param keyMismatch whether the peer is unreachable and has sent packets with another key or other encryption settings
 *     in the last minute
 * @param links the direct paths, in link order
 */
public record PeerReport(
        int nodeId,
        PeerKind kind,
        Route route,
        int relayNodeId,
        long unansweredMillis,
        boolean keyMismatch,
        List<PathReport> links) {
    /** Copies the list. */
    public PeerReport {
        links = List.copyOf(links);
    }
}
