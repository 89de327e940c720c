package carousel.service.sam.internal.singleton.placement;

/**
 * What the placement needs to know about an application on this node.
 *
 * @param isCrashLooping whether the last instances failed in a row, so that another node should try
 * @param ownedToken the token of the last instance that this node ran, if it remembers one across a restart; otherwise 0
 * @param isUnfit whether the node lacks something, so that it is a candidate only if no other node is usable
 * @param cannotUnmount whether a planned stop cannot release a working disk, so that only this node can run the service
 * @param isExcluded whether the singleton is not meant for this node, because its address has the priority 0 here
 */
public record LocalState(
        Availability availability,
        boolean isCrashLooping,
        Progress progress,
        long ownedToken,
        boolean isUnfit,
        boolean cannotUnmount,
        boolean isExcluded) {
    public static final LocalState ABSENT = new LocalState(Availability.UNAVAILABLE, false);

    public LocalState(
            Availability availability,
            boolean isCrashLooping,
            Progress progress,
            long ownedToken,
            boolean isUnfit,
            boolean cannotUnmount) {
        this(availability, isCrashLooping, progress, ownedToken, isUnfit, cannotUnmount, false);
    }

    public LocalState(
            Availability availability, boolean isCrashLooping, Progress progress, long ownedToken, boolean isUnfit) {
        this(availability, isCrashLooping, progress, ownedToken, isUnfit, false, false);
    }

    public LocalState(Availability availability, boolean isCrashLooping, Progress progress, long ownedToken) {
        this(availability, isCrashLooping, progress, ownedToken, false);
    }

    /** Creates a state without details. */
    public LocalState(Availability availability, boolean isCrashLooping) {
        this(availability, isCrashLooping, Progress.NONE, 0);
    }

    /** Returns this state on a node that is excluded from the singleton. */
    public LocalState excluded() {
        return new LocalState(availability, isCrashLooping, progress, ownedToken, isUnfit, cannotUnmount, true);
    }

    /** Returns the state on a host that allows no more than this. Later constants allow less than earlier ones. */
    public LocalState limitedTo(Availability limit) {
        return limit.compareTo(availability) > 0
                ? new LocalState(limit, isCrashLooping, progress, ownedToken, isUnfit, cannotUnmount, isExcluded)
                : this;
    }
}
