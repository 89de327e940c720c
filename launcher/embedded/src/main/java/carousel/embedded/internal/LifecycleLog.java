package carousel.embedded.internal;

import carousel.api.knet.LinkStatus;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.Quorum;
import carousel.framework.NodeFramework;
import carousel.text.Printable;
import java.util.List;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.SynchronousBundleListener;
import org.slf4j.Logger;

/** Logs the start and the stop of a node, and the members that join or leave its ring. Each line names the node. */
public final class LifecycleLog {
    private static final Logger LOG = LibraryLog.LOGGER;

    private final String node;

    // Guarded by this.
    private List<Integer> members;
    private boolean isStopping;

    private LifecycleLog(NodeStatus status) {
        node = "Node " + Integer.toUnsignedString(status.nodeId()) + " of cluster \""
                + Printable.of(status.clusterName()) + "\"";
        members = List.of(status.nodeId());
    }

    /** Logs the start, and then the node's events until its framework stops. */
    public static void open(NodeStatus status, Quorum quorum, NodeFramework framework) {
        BundleContext context = framework.context();
        if (context != null) {
            LifecycleLog log = new LifecycleLog(status);
            LOG.info("{} is starting at {}", log.node, addresses(status));
            context.addBundleListener((SynchronousBundleListener) log::bundleChanged);
            quorum.track(state -> log.membersChanged(state.members()));
        }
    }

    private static String addresses(NodeStatus status) {
        String ofLinks = status.links().stream()
                .filter(link -> link.hostId() != status.nodeId())
                .map(LinkStatus::localAddress)
                .distinct()
                .collect(Collectors.joining(" and "));
        return ofLinks.isEmpty() ? status.nodeName() : ofLinks;
    }

    private void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.STOPPING && event.getBundle().getBundleId() == Constants.SYSTEM_BUNDLE_ID) {
            stopping();
        }
    }

    private synchronized void stopping() {
        isStopping = true;
        LOG.info("{} is stopping", node);
    }

    /** A node that is in no ring has no members, which does not mean that the others have left. */
    private synchronized void membersChanged(List<Integer> now) {
        if (isStopping || now.isEmpty()) {
            return;
        }
        logChange(without(members, now), "left", now);
        logChange(without(now, members), "joined", now);
        members = now;
    }

    private void logChange(List<Integer> changed, String verb, List<Integer> now) {
        if (!changed.isEmpty()) {
            String subject = changed.size() == 1 ? "node " + ids(changed) + " has" : "nodes " + ids(changed) + " have";
            LOG.info("{}: {} {}. The ring now has the nodes [{}]", node, subject, verb, ids(now));
        }
    }

    private static List<Integer> without(List<Integer> all, List<Integer> others) {
        return all.stream().filter(id -> !others.contains(id)).toList();
    }

    private static String ids(List<Integer> nodeIds) {
        return nodeIds.stream().map(Integer::toUnsignedString).collect(Collectors.joining(", "));
    }
}
