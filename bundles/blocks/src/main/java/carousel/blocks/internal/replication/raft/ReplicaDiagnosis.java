package carousel.blocks.internal.replication.raft;

import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.replication.log.VoterConfiguration;
import carousel.blocks.internal.replication.message.RaftMessage.Report;
import carousel.blocks.internal.replication.raft.RaftPeers.Peer;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** The state of a member, and the explanation for the application and the operator. */
record ReplicaDiagnosis(State state, String reason) {
    private static final ReplicaDiagnosis AVAILABLE = new ReplicaDiagnosis(State.AVAILABLE, "The member is available.");
    static final ReplicaDiagnosis STARTING = new ReplicaDiagnosis(State.JOINING, "The member is starting.");
    static final ReplicaDiagnosis CATCHING_UP =
            new ReplicaDiagnosis(State.JOINING, "The member is catching up with the group.");
    static final ReplicaDiagnosis LEADER_SILENT =
            new ReplicaDiagnosis(State.JOINING, "The group's leader does not respond to this member.");

    private static final ReplicaDiagnosis UNTIL_LEASE_ENDS = new ReplicaDiagnosis(
            State.AVAILABLE,
            "The satellite reaches no majority of the voters, so the member is available only until its lease ends.");
    private static final ReplicaDiagnosis ELECTING =
            new ReplicaDiagnosis(State.JOINING, "The group is electing a leader.");
    private static final String REMEDY =
            " Call continueAfterLoss() to continue with the newest remaining state, or restart all members without"
                    + " their data to begin with an empty state.";

    /** Returns whether operations fail immediately instead of waiting. */
    boolean rejectsOperations() {
        return state != State.JOINING && state != State.AVAILABLE;
    }

    /** Describes an available member, with a warning if the group tolerates no further failure. */
    static ReplicaDiagnosis available(Consensus consensus) {
        VoterConfiguration latest = consensus.configuration();
        List<Integer> present = consensus.peers.presentSeats(latest, consensus.lineage());
        if (present.size() > latest.majority()) {
            return AVAILABLE;
        }
        if (present.size() < latest.majority()) {
            return UNTIL_LEASE_ENDS;
        }
        return new ReplicaDiagnosis(
                State.AVAILABLE,
                "The member is available, but one more failure would end the majority. The group has " + latest.voters()
                        + (present.size() < latest.voters().count()
                                ? ", and only the nodes " + present + " are reachable. Start the others, or remove"
                                        + " those that are gone."
                                : ", and needs three voters to tolerate a failure."));
    }

    /**
     * Explains why a group has no leader.
     *
     * @param awaitsReports whether members have joined so recently that their reports may be on their way
     */
    static ReplicaDiagnosis withoutLeader(Consensus consensus, Eligibility candidacy, boolean awaitsReports) {
        RaftPeers peers = consensus.peers;
        Report newest = peers
                .matching(peer -> !peer.lineage().isUnrelatedTo(consensus.lineage())
                        && !peer.report().configuration().isNone())
                .stream()
                .map(Peer::report)
                .max(Comparator.comparing(Report::last))
                .orElse(null);
        boolean isOwnNewest = !consensus.configuration().isNone()
                && (newest == null || !newest.last().isAfter(consensus.log.last()));
        Report newer = isOwnNewest ? null : newest;
        VoterConfiguration latest = newer == null ? consensus.configuration() : newer.configuration();
        Voters voters = latest.isNone() ? consensus.founders : latest.voters();
        if (awaitsReports
                && !peers.haveAllReported()
                && (voters.count() == 0 || peers.countNodes(voters) >= voters.majority())) {
            return STARTING;
        }
        if (latest.isNone()) {
            return notFounded(consensus, candidacy);
        }
        boolean isCommitted = newer == null ? consensus.isConfigurationCommitted() : newer.isConfigurationCommitted();
        if (candidacy.canElect(latest, isCommitted)) {
            boolean isCandidate = isOwnNewest && consensus.isSeatedIn(latest);
            Report holder = isCandidate ? null : peers.newestHolder(latest);
            if (holder == null || candidacy.canElect(holder.configuration(), holder.isConfigurationCommitted())) {
                return ELECTING;
            }
            latest = holder.configuration();
            voters = latest.voters();
        }
        List<Integer> present = peers.presentSeats(latest, latest.lineage());
        List<Integer> replaced = peers.replacedSeats(latest, latest.lineage());
        if (latest.seats().size() - replaced.size() < latest.majority()) {
            return new ReplicaDiagnosis(
                    State.STATE_LOST,
                    "The members on the nodes " + replaced + " have lost their state, so acknowledged changes may be"
                            + " missing. The group has " + voters + "." + REMEDY);
        }
        return new ReplicaDiagnosis(
                State.NO_MAJORITY,
                "The group has no majority: it has " + voters + " and needs " + latest.majority()
                        + " of them, but only the nodes " + present + " are reachable and have the state."
                        + (replaced.isEmpty() ? "" : " The nodes " + replaced + " have restarted without it."));
    }

    private static ReplicaDiagnosis notFounded(Consensus consensus, Eligibility candidacy) {
        Voters configured = consensus.founders;
        if (configured.count() == 0) {
            return new ReplicaDiagnosis(
                    State.NO_MAJORITY, "This member does not vote, and no voter with the state is reachable.");
        }
        Set<Integer> agreeing = candidacy.foundingSeats().keySet();
        if (agreeing.size() < configured.majority()) {
            List<String> others = consensus
                    .peers
                    .matching(peer -> peer.report().configured().count() > 0
                            && !peer.report().configured().equals(configured))
                    .stream()
                    .map(peer -> "Node " + peer.node() + " is configured with "
                            + peer.report().configured() + ".")
                    .toList();
            return new ReplicaDiagnosis(
                    State.NO_MAJORITY,
                    "The group has no majority: it is configured with " + configured + " and needs all of them to"
                            + " start, but only the nodes " + agreeing + " have joined."
                            + (others.isEmpty() ? "" : " " + String.join(" ", others)));
        }
        if (!consensus.peers.haveAllReported()) {
            return new ReplicaDiagnosis(
                    State.JOINING, "The group cannot start until all of its members have responded.");
        }
        if (!candidacy.mayAbsentVoterHaveState()) {
            return ELECTING;
        }
        return candidacy.hasSeenState()
                ? new ReplicaDiagnosis(
                        State.STATE_LOST,
                        "The members that had the state are no longer reachable. Start all voters, and every other"
                                + " member that has its data. To begin with an empty state without them, call"
                                + " continueAfterLoss().")
                : new ReplicaDiagnosis(
                        State.NO_MAJORITY,
                        "The members on the nodes " + agreeing + " have no state, and another of " + configured
                                + " may have one. Start all voters and check that they reach each other. To begin with"
                                + " an empty state without the others, call continueAfterLoss().");
    }
}
