package carousel.service.sam.internal.singleton;

/** The {@link Placement}'s state of one application on this node. {@link PlacementReport.Entry} describes the tokens. */
final class Slot {
    LocalState local = LocalState.ABSENT;
    long claimToken;
    boolean isStarted;
    long newestToken;
    boolean isIncumbent;
    long crashLoopToken;
    long stopTimeoutMillis = Long.MAX_VALUE;

    /** Whether the other node of a two-node cluster cannot start an instance alone. At most one node has this. */
    boolean mayStartAlone;
}
