package carousel.api.internal;

import java.util.Set;

/**
 * A node's statement that it is meant to provide a service, and whether it can. A node that is excluded from a service
 * makes no offer. Immutable.
 *
 * @param ownerId the node that provides the service, or 0 if there is no owner or all usable nodes provide it
 * @param needsQuorum whether the service stops when its node loses quorum
 * @param isUsable whether the node provides the service, or would do so if the owner stopped now
 * @param missingParts the parts of the service that a usable node could not take over: the node ids of satellites
 * @param reason full sentences about what the node lacks, for messages only; empty if it lacks nothing
 */
public record ServiceOffer(
        ServiceId service,
        int ownerId,
        boolean needsQuorum,
        boolean isUsable,
        Set<Integer> missingParts,
        String reason,
        Caveat caveat) {
    /** The facts that make the impact of a stop unknown. The names are part of a message format. */
    public enum Caveat {
        NONE,
        /** The singleton has not run on this node with its present settings. */
        UNPROVEN,
        /** This node is in the middle of a stop of the service, which its own stop could cut short. */
        STOPPING
    }

    /** Creates an offer without a caveat. */
    public ServiceOffer(
            ServiceId service,
            int ownerId,
            boolean needsQuorum,
            boolean isUsable,
            Set<Integer> missingParts,
            String reason) {
        this(service, ownerId, needsQuorum, isUsable, missingParts, reason, Caveat.NONE);
    }

    public ServiceOffer {
        missingParts = Set.copyOf(missingParts);
    }

    /** Returns the offer of a node that lacks nothing. */
    public static ServiceOffer usable(ServiceId service, int ownerId, boolean needsQuorum) {
        return new ServiceOffer(service, ownerId, needsQuorum, true, Set.of(), "");
    }

    /** Returns the offer of a node that cannot provide the service now. */
    public static ServiceOffer unusable(ServiceId service, int ownerId, boolean needsQuorum, String reason) {
        return new ServiceOffer(service, ownerId, needsQuorum, false, Set.of(), reason);
    }

    public ServiceOffer with(Caveat next) {
        return new ServiceOffer(service, ownerId, needsQuorum, isUsable, missingParts, reason, next);
    }
}
