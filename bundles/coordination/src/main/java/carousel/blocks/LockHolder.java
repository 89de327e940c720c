package carousel.blocks;

/**
 * The holder of a lock, or the leader of an election.
 *
 * @param nodeId the node on which the holder runs
 * @param fencingToken the holder's {@linkplain LockHandle#fencingToken fencing token}
 */
public record LockHolder(int nodeId, long fencingToken) {}
