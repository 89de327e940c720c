package carousel.blocks.internal.raft;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.Report;
import carousel.blocks.internal.raft.message.RaftMessage.Vote;
import carousel.blocks.internal.raft.message.RaftMessage.VoteRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Votes (Z-3), and runs this member's campaigns. A campaign starts as soon as the reports show that it can succeed, so
 * a failover waits for no random timeout.
 */
final class RaftElection {
    /** How long a member leaves the election to another candidate, or waits for missing reports. */
    private static final int WAIT_TICKS = Engine.TICKS_PER_SECOND;

    /** How much later than this member another one may notice the loss of the leader. */
    private static final int REPORT_DELAY_TICKS = 2;

    private static final int MAX_WAIT_TICKS = 16 * Engine.TICKS_PER_SECOND;

    /** How long the application's acceptance of a loss stays in effect. */
    private static final int LOSS_ACCEPTED_TICKS = 2 * Engine.TICKS_PER_SECOND;

    private record Campaign(long term, Eligibility.Plan plan, Set<Long> votes) {}

    private final Consensus consensus;
    private final Eligibility candidacy;
    private final Heartbeats heartbeats;
    private @Nullable Campaign campaign;
    private long lastCampaignTerm;

    /** The ticks until this member may campaign, because an election is running. */
    private int quietTicks;

    /** Doubles with each election that times out, so that an election eventually succeeds on slow disks. */
    private int timeoutTicks = WAIT_TICKS;

    /** The ticks since this member could have campaigned. */
    private int eligibleTicks;

    private int lossAcceptedTicks;

    /** The oldest log that the accepted loss allows to continue. */
    private LogPosition acceptedLog = LogPosition.NONE;

    /** The ticks for which the application's request for an empty state stays in effect. */
    private int emptyStartTicks;

    /** Whether the application wants this member to continue as the only voter. It ends with the accepted loss. */
    private boolean isForced;

    /** The identities that could bootstrap the group when that was last checked. */
    private List<Long> initialVoters = List.of();

    /** Until then, a satellite may have a lease from a state that {@link #initialVoters} have lost. */
    private long lostLeasesEndMillis;

    private boolean awaitsLostLeases;

    RaftElection(Consensus consensus, Eligibility candidacy, Heartbeats heartbeats) {
        this.heartbeats = heartbeats;
        this.consensus = consensus;
        this.candidacy = candidacy;
    }

    /** Gives up the campaign, because its plan may name voters that have left, and its messages may have been lost. */
    void membershipChanged() {
        campaign = null;
        quietTicks = 0;
        eligibleTicks = 0;
    }

    void leaderKnown() {
        membershipChanged();
        timeoutTicks = WAIT_TICKS;
        lossAcceptedTicks = 0;
        emptyStartTicks = 0;
        isForced = false;
        awaitsLostLeases = false;
    }

    /** Lets this member continue as the only voter (Z-11), for as long as an accepted loss lasts. */
    void force(LogPosition newest) {
        isForced = true;
        acceptLoss(newest);
    }

    /** Lets this member continue (Z-11) if its log is not older than a position. */
    void acceptLoss(LogPosition newest) {
        lossAcceptedTicks = LOSS_ACCEPTED_TICKS;
        acceptedLog = newest;
        consensus.requestReview();
    }

    /** Lets this member bootstrap a cluster although a state exists elsewhere, or has existed (Z-9). */
    void acceptEmptyStart() {
        emptyStartTicks = LOSS_ACCEPTED_TICKS;
        consensus.requestReview();
    }

    private boolean isLossAccepted() {
        return lossAcceptedTicks > 0;
    }

    boolean isEmptyStartAccepted() {
        return emptyStartTicks > 0;
    }

    boolean awaitsLostLeases() {
        return awaitsLostLeases;
    }

    boolean isWaiting() {
        return quietTicks > 0 || isLossAccepted() || isEmptyStartAccepted() || awaitsLostLeases;
    }

    void tick() {
        eligibleTicks++;
        lossAcceptedTicks = Math.max(0, lossAcceptedTicks - 1);
        emptyStartTicks = Math.max(0, emptyStartTicks - 1);
        isForced &= isLossAccepted();
        if (quietTicks > 0 && --quietTicks == 0) {
            campaign = null;
            timeoutTicks = Math.min(2 * timeoutTicks, MAX_WAIT_TICKS);
        }
    }

    /** Gives up a campaign whose term was already taken when the request was still on its way. */
    void reported(Peer peer) {
        if (campaign != null && consensus.term() < campaign.term() && peer.term() >= campaign.term()) {
            campaign = null;
            quietTicks = 0;
        }
    }

    /** Starts a campaign if this member can win it. Call this only while there is no working leader. */
    void campaignIfPossible() {
        // A member that cannot keep up would resign at once. One whose term is not durable yet could not count its
        // vote.
        if (quietTicks > 0 || consensus.isOverloaded() || consensus.disk().isWritingMetadata()) {
            return;
        }
        Eligibility.Plan plan = plan();
        if (plan == null || !hasPreVotes(plan)) {
            eligibleTicks = 0;
            return;
        }
        // The wait is limited, because the better candidate may be stuck. It saves a failed election and is not a
        // safety rule.
        if (eligibleTicks < WAIT_TICKS && shouldWait(plan)) {
            return;
        }
        // Each campaign has a term of its own, so that a late vote never counts for a request with other conditions.
        long term = Math.max(consensus.term(), lastCampaignTerm);
        for (Peer peer : consensus.peers().matching(peer -> !peer.clusterId().isUnrelatedTo(consensus.clusterId()))) {
            term = Math.max(term, peer.term());
        }
        campaign = new Campaign(term + 1, plan, new HashSet<>());
        lastCampaignTerm = term + 1;
        // Random timeouts end a tie between simultaneous requests.
        quietTicks = timeoutTicks + (int) (consensus.environment().uniqueNumber() % timeoutTicks);
        VoterConfiguration first = plan.first();
        boolean isAfterLoss = first != null && first.clusterId().supersedes(consensus.clusterId());
        // The request also goes to this member, which enters the term and votes like any other.
        consensus.send(
                consensus
                        .peers()
                        .matching(peer -> plan.voters().contains(peer.identity())
                                || peer.address().equals(consensus.address()))
                        .stream()
                        .map(Peer::address)
                        .toList(),
                new VoteRequest(consensus.process(), term + 1, consensus.log().last(), isAfterLoss, plan.voters()));
    }

    /**
     * Returns whether enough voters have reported that they need a leader (Z-19; thesis 9.6). A member that is merely cut
     * off or paused thus never raises its term, which would depose a working leader when it returns.
     */
    private boolean hasPreVotes(Eligibility.Plan plan) {
        return consensus
                        .peers()
                        .matching(peer -> plan.voters().contains(peer.identity())
                                && (consensus.route().isPreVote(peer)
                                        || peer.address().equals(consensus.address())))
                        .size()
                >= plan.needed();
    }

    /**
     * Returns the first kind of election that is possible, in the order of their risk. An ordinary election and a
     * takeover lose nothing. A new generation can lose acknowledged commands, so it needs the application's consent,
     * and is never chosen while the existing voters can still elect a leader.
     */
    private Eligibility.@Nullable Plan plan() {
        awaitsLostLeases = false;
        if (consensus.clusterId().isNone()) {
            Eligibility.Plan bootstrap = candidacy.bootstrap(isEmptyStartAccepted());
            return bootstrap == null || isEmptyStartAccepted() || haveLostLeasesEnded(bootstrap) ? bootstrap : null;
        }
        Eligibility.Plan plan = candidacy.election();
        if (plan == null) {
            plan = candidacy.takeover();
        }
        // The member with the newest log may have left while the application's decision was on its way.
        boolean mayContinue =
                isLossAccepted() && !acceptedLog.isAfter(consensus.log().last());
        return plan == null && mayContinue && !isElectable() ? candidacy.continuation(isForced) : plan;
    }

    /**
     * Returns whether a satellite can no longer hold a lock of an earlier state (Z-9). One whose connection is silent
     * would not notice that all voters have restarted without their state. No lease has been granted since the initial
     * voters were first seen together without a state.
     */
    private boolean haveLostLeasesEnded(Eligibility.Plan bootstrap) {
        CpgSession session = consensus.host().session();
        if (!session.hasSatellites() || !session.supportsDatagrams()) {
            return true;
        }
        long nowMillis = consensus.environment().monotonicMillis();
        if (!bootstrap.voters().equals(initialVoters)) {
            initialVoters = bootstrap.voters();
            lostLeasesEndMillis = nowMillis + SessionLog.withDrift(heartbeats.longestLeaseMillis());
        }
        awaitsLostLeases = nowMillis < lostLeasesEndMillis;
        return !awaitsLostLeases;
    }

    private boolean isElectable() {
        VoterConfiguration latest = consensus.configuration();
        Report holder = consensus.peers().newestVoter(latest);
        return consensus.hasMajority()
                && latest.clusterId().equals(consensus.clusterId())
                && (holder == null || candidacy.canElect(holder.configuration(), holder.isConfigurationCommitted()));
    }

    /** Returns whether a missing report may come from a leader, or another voter is a better candidate. */
    private boolean shouldWait(Eligibility.Plan plan) {
        return !consensus.peers().haveReported(consensus.configuration().voterIds()::containsKey)
                || !consensus
                        .peers()
                        .matching(peer -> plan.voters().contains(peer.identity())
                                && !peer.report().isOverloaded()
                                && isBetter(peer))
                        .isEmpty();
    }

    private boolean isBetter(Peer peer) {
        int order = peer.report().last().compareTo(consensus.log().last());
        // Of the voters with equal logs, the one with the lowest address campaigns, which avoids a split vote.
        boolean isLower = peer.address().compareTo(consensus.address()) < 0;
        if (peer.lacksLeader()) {
            return order > 0 || (order == 0 && isLower);
        }
        // Its report may be on its way. But it may also have failed, and it stays in the process group for seconds.
        return isLower && !peer.report().isLeader() && eligibleTicks < REPORT_DELAY_TICKS;
    }

    /**
     * Handles a request for a vote (Z-3; thesis 3.4). The member enters the term and uses up its vote even if it
     * refuses the candidate, which is stricter than the thesis and lets the disk omit the vote. It responds only when
     * the term is durable, and never sends a refusal, because the candidate's timeout has the same effect.
     */
    void voteRequested(GroupMember candidate, ClusterId candidateClusterId, VoteRequest request) {
        ClusterId own = consensus.clusterId();
        // Every committed entry is in a majority of the logs, and a winner needs a vote from one of those. Refusing a
        // candidate with an older log thus gives every leader all committed entries (thesis 3.6.1).
        boolean isUpToDate = !consensus.log().last().isAfter(request.last());
        // A member without a cluster id has no log to protect, so it can vote in a bootstrap or as a successor in a
        // takeover. After an accepted loss, the members of all generations of one origin vote together. A new
        // generation can lose its first leader before its voters have joined it, so they also vote for the next one.
        boolean isRelated = own.isNone()
                || own.equals(candidateClusterId)
                || (request.isAfterLoss() && own.origin() == candidateClusterId.origin())
                || (candidateClusterId.supersedes(own) && isUpToDate);
        // One vote per member and term allows only one leader per term, because any two majorities overlap. The member
        // may be in the term already, if the candidate's report has overtaken its request.
        if (!isRelated || !consensus.mayVoteIn(request.term())) {
            return;
        }
        boolean isOwn = request.process() == consensus.process();
        // The plan of a campaign is void if the candidate's log has changed since it sent the request.
        boolean isGranted = (isOwn ? consensus.log().last().equals(request.last()) : isUpToDate)
                && !(candidateClusterId.isNone() && objectsToBootstrap());
        boolean isRunning = isOwn && isGranted && campaign != null && campaign.term() == request.term();
        if (!isRunning && (campaign == null || campaign.term() <= request.term())) {
            // Members that have voted wait for the candidate, so one that has given up must campaign again.
            campaign = null;
            quietTicks = isGranted && !isOwn ? timeoutTicks : 0;
        }
        long identity = consensus.identity();
        consensus.useVote(request.term(), () -> {
            if (isGranted && (isOwn || request.voters().contains(identity))) {
                consensus.send(candidate, new Vote(request.process(), request.term(), identity));
            }
        });
    }

    /** The candidate may not have this member's latest report, so the vote itself must protect a state (Z-9). */
    private boolean objectsToBootstrap() {
        return candidacy.hasSeenState() && !isEmptyStartAccepted();
    }

    /** Counts a vote. Returns the plan if this member has now won the election, and otherwise null. */
    Eligibility.@Nullable Plan voted(Vote vote) {
        Campaign running = campaign;
        if (running == null || vote.candidate() != consensus.process() || vote.term() != running.term()) {
            return null;
        }
        running.votes().add(vote.identity());
        Eligibility.Plan plan = running.plan();
        // The candidate's own vote proves that its term is durable, so it never leads this term again.
        if (consensus.term() != running.term()
                || !running.votes().contains(consensus.identity())
                || plan.voters().stream().filter(running.votes()::contains).count() < plan.needed()) {
            return null;
        }
        campaign = null;
        quietTicks = 0;
        // A member with state may have reported while the votes were on their way. A bootstrap now would create a
        // second state.
        boolean isBootstrapObsolete =
                consensus.clusterId().isNone() && (candidacy.bootstrap(true) == null || objectsToBootstrap());
        return isBootstrapObsolete ? null : plan;
    }

    /** Gives up the campaign, because the log that it was based on has been discarded. */
    void clusterIdChanged() {
        campaign = null;
    }
}
