package carousel.embedded;

import carousel.api.knet.PeerReport;
import carousel.api.node.Node;
import carousel.embedded.internal.Interrupts;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Advises on the members that a starting node has not found. */
final class MissingMembers {
    private static final long TIMEOUT_SECONDS = 2;

    private MissingMembers() {}

    /** Returns the remedy, as one or two sentences. Blocks briefly. */
    static String advice(ClusterNode node) {
        List<Integer> others = withOtherKey(node);
        return others.isEmpty()
                ? "Start more members, and check their addresses, port and key."
                : "The nodes " + others + " use another cluster key or other encryption settings. Give all members the"
                        + " same shared secret.";
    }

    private static List<Integer> withOtherKey(ClusterNode node) {
        try {
            var view = node.service(Node.class).connectivity().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return view.reports().stream()
                    .filter(report -> report.nodeId() == view.localNodeId())
                    .flatMap(report -> report.peers().stream())
                    .filter(PeerReport::keyMismatch)
                    .map(PeerReport::nodeId)
                    .toList();
        } catch (ExecutionException | TimeoutException e) {
            return List.of(); // The general advice names the key too.
        } catch (InterruptedException e) {
            throw Interrupts.whileWaiting(e);
        }
    }
}
