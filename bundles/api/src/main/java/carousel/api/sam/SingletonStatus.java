package carousel.api.sam;

import java.util.Locale;

/**
 * Where a singleton application runs, as one node sees it.
 *
 * @param ownerNodeId the node that has the instance, or 0 if no reachable node does
 * @param fencingToken the token of that instance, or 0. Each instance has a higher token than all before it
 * @param waitReason a sentence that explains why there is no owner; empty if there is one
 * @param phase the state of the instance
 */
public record SingletonStatus(int ownerNodeId, long fencingToken, String waitReason, Phase phase) {
    /** Creates the status of a singleton that is running if it has an owner, and down otherwise. */
    public SingletonStatus(int ownerNodeId, long fencingToken, String waitReason) {
        this(ownerNodeId, fencingToken, waitReason, ownerNodeId == 0 ? Phase.DOWN : Phase.RUNNING);
    }

    /**
     * Returns the predicate of a sentence about the singleton, such as "runs on node1" or "is starting on node1".
     *
     * @param owner the name to use for the owner, if there is one
     */
    public String describe(String owner) {
        return switch (phase) {
            case DOWN -> "runs on no reachable node";
            case RUNNING -> "runs on " + owner;
            case STARTING, UNHEALTHY, STOPPING -> "is " + phase.label() + " on " + owner;
        };
    }

    /** The state of a singleton in the cluster. It provides its service only in {@link #RUNNING}. */
    public enum Phase {
        /** No reachable node has an instance. */
        DOWN,
        /** The owner has begun to start an instance, which is not healthy yet. */
        STARTING,
        /** The instance is healthy. */
        RUNNING,
        /** The instance fails its health checks, but is left running because the singleton is frozen. */
        UNHEALTHY,
        /** The owner is stopping the instance, or has yet to release its resources. */
        STOPPING;

        /** Returns the name in lower case, as it appears in text and JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
