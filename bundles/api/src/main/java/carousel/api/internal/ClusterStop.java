package carousel.api.internal;

import carousel.api.internal.diagnosis.Problem;
import java.util.List;
import java.util.Set;

/** Stops the applications of all ring members, and then the members. The supervisor registers this service. */
public interface ClusterStop {
    /**
     * The result of a stop.
     *
     * @param stopped the members that have left the ring, and this node, which is about to
     * @param running the members that are still in the ring
     * @param kills the applications that had to be killed, and the stops whose outcome is unknown
     */
    record Result(Set<Integer> stopped, Set<Integer> running, List<Problem> kills) {}

    /**
     * Blocks until the other members have left, and then begins this node's shutdown. An interrupt ends only the wait.
     *
     * @param isForced whether to leave out the members that cannot take part, instead of failing
     * @throws carousel.api.CorosyncException if nothing was stopped
     */
    Result stop(boolean isForced) throws InterruptedException;
}
