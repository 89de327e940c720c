package carousel.api.sam;

/**
 * Where a singleton application runs, as one node sees it.
 *
 * @param ownerNodeId the node that runs the application, or 0 if no reachable node does
 * @param fencingToken the token of the running instance, or 0. Each instance has a higher token than all before it
 * @param waitReason a sentence that explains why there is no owner; empty if there is one
 */
public record SingletonStatus(int ownerNodeId, long fencingToken, String waitReason) {}
