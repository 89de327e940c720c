package carousel.service.sam.internal.singleton.placement;

import carousel.api.sam.SingletonStatus.Phase;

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

    /** The token of the last instance that this placement started, or 0. */
    long ownedToken;

    /** Whether the host has been asked for a check since the singleton last needed a new owner. */
    boolean hasRequestedCheck;

    boolean awaitsCheck;

    /** Returns whether no node is known to have started an instance after this node's last one. */
    boolean isLastOwner() {
        long token = Math.max(ownedToken, local.ownedToken());
        return token != 0 && token >= newestToken;
    }

    /** Returns the supervisor's progress, corrected for a start or a stop that has not reached the supervisor yet. */
    Progress progress() {
        Progress progress = local.progress();
        if (!isStarted) {
            return progress.withPhase(Phase.DOWN);
        }
        if (stopTimeoutMillis != Long.MAX_VALUE) {
            return progress.withPhase(Phase.STOPPING);
        }
        if (local.cannotUnmount()) { // the stop has been withdrawn, so the mount no longer blocks anything
            return new Progress(Phase.STARTING, progress.restartMillis(), progress.lastFailure(), "", "", false);
        }
        return progress.phase() == Phase.DOWN ? progress.withPhase(Phase.STARTING) : progress;
    }
}
