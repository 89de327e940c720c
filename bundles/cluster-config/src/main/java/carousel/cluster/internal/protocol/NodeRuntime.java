package carousel.cluster.internal.protocol;

import carousel.api.internal.StopImpact;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.Revision;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The running node, as the change protocol sees it. All methods may block. */
public interface NodeRuntime {
    /** The current ring. It has no members while the node is not running. */
    record Ring(Set<Integer> members, boolean hasDeviceVote) {}

    /** The result of a successful validation. */
    record Validation(List<String> warnings, Findings findings) {}

    Ring ring();

    /** Returns whether this node's partition is quorate. It waits briefly, because a new ring must first count. */
    boolean hasQuorum();

    /** Returns whether a node is known to have left the ring by a clean stop. */
    boolean hasStoppedCleanly(int nodeId);

    /**
     * Checks that this node could store a configuration, reload it and start with it.
     *
     * @param isForced whether mistakes that do not prevent a reload are only warnings
     */
    Validation validate(ConfigText text, Path keyFile, boolean isForced) throws ClusterException;

    /** Returns whether the node runs with this revision's version and key. */
    boolean isRunning(Revision revision);

    /** Reloads the files, which contain this revision. */
    void activate(Revision revision) throws ClusterException;

    /** Reloads all members of the ring, after any key change in progress. Clients see this as an ordinary reload. */
    void reloadRing() throws ClusterException;

    /** Predicts what the removal of these members of the ring does to the services. */
    StopImpact impactOfRemoval(Set<Integer> nodeIds);

    /** Moves the singletons off a node that is about to be removed, and waits for that. Does nothing if it runs none. */
    void evacuate(int nodeId) throws ClusterException;

    /** Begins a clean shutdown. */
    void stop();
}
