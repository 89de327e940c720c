package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.Report;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Voters;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The state of a member, and the explanation for the application and the operator. */
record ReplicaDiagnosis(State state, String reason) {
    private static final ReplicaDiagnosis AVAILABLE = new ReplicaDiagnosis(State.AVAILABLE, "The member is available.");
    static final ReplicaDiagnosis STARTING = new ReplicaDiagnosis(State.JOINING, "The member is starting.");
    static final ReplicaDiagnosis CATCHING_UP =
            new ReplicaDiagnosis(State.JOINING, "The member is catching up with the group.");
    static final ReplicaDiagnosis LEADER_SILENT =
            new ReplicaDiagnosis(State.JOINING, "The group's leader does not respond to this member.");

    static final ReplicaDiagnosis AWAITS_SATELLITE_LEASES = new ReplicaDiagnosis(
            State.JOINING,
            "The group begins a new state when every lease that a satellite may have from an earlier one has ended.");

    /** The remedy for a member whose size contradicts that of a group without named voters. */
    static final String FIXED_SIZE = "A state keeps the size with which it began, so pass that size. Further members"
            + " take part without a vote. For another size, use a new group name, which begins with an empty state.";

    private static final ReplicaDiagnosis AWAITS_OWN_LEASE = new ReplicaDiagnosis(
            State.JOINING,
            "The member waits until the lease of its previous session has ended, because that session may hold locks.");
    private static final ReplicaDiagnosis ELECTING =
            new ReplicaDiagnosis(State.JOINING, "The group is electing a leader.");
    private static final String REMEDY = " Call continueAfterLoss() to continue with the newest remaining state.";
    private static final ReplicaDiagnosis NO_COPY = new ReplicaDiagnosis(
            State.STATE_LOST,
            "The members that had the state are no longer reachable, or have lost it. Start every member that has its"
                    + " data. To begin with an empty state without them, call startEmpty().");

    /** Returns whether operations fail immediately instead of waiting. */
    boolean rejectsOperations() {
        return state != State.JOINING && state != State.AVAILABLE;
    }

    /** Describes the processes of other clusters (Z-22), or returns null if there are none. */
    static @Nullable String describeOtherClusters(Consensus consensus) {
        Collection<Peer> foreign = consensus.peers().foreign();
        if (foreign.isEmpty()) {
            return null;
        }
        String clusters = foreign.stream()
                .map(peer -> Objects.requireNonNull(peer.details()).cluster())
                .map(name -> '"' + name.replaceAll("\\p{Cc}", "?") + '"')
                .distinct()
                .collect(Collectors.joining(" and "));
        return "The nodes " + foreign.stream().map(Peer::node).distinct().toList() + " belong to the cluster "
                + clusters + ", and this node to \""
                + consensus.host().session().clusterName()
                + "\", so they share no state and no votes. Give all members of a cluster the same name, or give each"
                + " cluster its own port, as with .port(5407) in the builder.";
    }

    /** Explains why a member whose leader works is not available. */
    static ReplicaDiagnosis withLeader(Consensus consensus) {
        boolean hasPredecessor =
                consensus.session() == null && consensus.committed().processes().containsKey(consensus.address());
        return hasPredecessor ? AWAITS_OWN_LEASE : CATCHING_UP;
    }

    /** Describes an available member, and names the absent members whose locks have not passed on yet. */
    static ReplicaDiagnosis available(Consensus consensus) {
        ReplicaDiagnosis voters = withVoters(consensus);
        Set<GroupMember> absent =
                new TreeSet<>(consensus.committed().processes().keySet());
        consensus.peers().addresses().forEach(absent::remove);
        return absent.isEmpty() || !consensus.hasMajority()
                ? voters
                : new ReplicaDiagnosis(
                        State.AVAILABLE,
                        voters.reason() + " The locks of the nodes "
                                + absent.stream()
                                        .map(GroupMember::nodeId)
                                        .distinct()
                                        .toList()
                                + " pass on when their leases have ended.");
    }

    /** Warns if the group tolerates no further failure. */
    private static ReplicaDiagnosis withVoters(Consensus consensus) {
        VoterConfiguration latest = consensus.configuration();
        List<Integer> present = consensus.peers().presentVoters(latest, consensus.clusterId());
        if (present.size() > latest.majority()) {
            return AVAILABLE;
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
        RaftPeers peers = consensus.peers();
        Report newest = peers
                .matching(peer -> !peer.clusterId().isUnrelatedTo(consensus.clusterId())
                        && !peer.report().configuration().isNone())
                .stream()
                .map(Peer::report)
                .max(Comparator.comparing(Report::last))
                .orElse(null);
        boolean isOwnNewest = !consensus.configuration().isNone()
                && (newest == null || !newest.last().isAfter(consensus.log().last()));
        Report newer = isOwnNewest ? null : newest;
        VoterConfiguration latest = newer == null ? consensus.configuration() : newer.configuration();
        Voters voters = latest.isNone() ? consensus.initialVoters() : latest.voters();
        if (awaitsReports
                && !peers.haveAllReported()
                && (voters.count() == 0 || peers.countNodes(voters) >= voters.majority())) {
            return STARTING;
        }
        if (latest.isNone()) {
            return notBootstrapped(consensus, candidacy);
        }
        boolean isCommitted = newer == null ? consensus.isConfigurationCommitted() : newer.isConfigurationCommitted();
        if (candidacy.canElect(latest, isCommitted)) {
            boolean isCandidate = isOwnNewest && consensus.isVoterIn(latest);
            Report holder = isCandidate ? null : peers.newestVoter(latest);
            if (holder == null || candidacy.canElect(holder.configuration(), holder.isConfigurationCommitted())) {
                return ELECTING;
            }
            latest = holder.configuration();
            voters = latest.voters();
        }
        List<Integer> present = peers.presentVoters(latest, latest.clusterId());
        List<Integer> replaced = peers.replacedVoters(latest, latest.clusterId());
        if (latest.voterIds().size() - replaced.size() < latest.majority()) {
            if (candidacy.copies().isEmpty()) {
                return NO_COPY;
            }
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

    private static ReplicaDiagnosis notBootstrapped(Consensus consensus, Eligibility candidacy) {
        Voters configured = consensus.initialVoters();
        if (configured.count() == 0) {
            return new ReplicaDiagnosis(
                    State.NO_MAJORITY, "This member does not vote, and no voter with the state is reachable.");
        }
        Set<Integer> agreeing = candidacy.bootstrapVoterIds().keySet();
        if (agreeing.size() < configured.majority()) {
            List<String> others = consensus
                    .peers()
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
        if (!consensus.peers().haveAllReported()) {
            return new ReplicaDiagnosis(
                    State.JOINING, "The group cannot start until all of its members have responded.");
        }
        if (candidacy.isStateKnown()) {
            return NO_COPY;
        }
        return candidacy.mayAbsentVoterHaveState()
                ? new ReplicaDiagnosis(
                        State.NO_MAJORITY,
                        "The members on the nodes " + agreeing + " have no state, and another of " + configured
                                + " may have one. Start all voters and check that they reach each other. To begin with"
                                + " an empty state without the others, call startEmpty().")
                : ELECTING;
    }
}
