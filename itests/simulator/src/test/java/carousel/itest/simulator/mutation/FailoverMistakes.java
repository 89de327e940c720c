package carousel.itest.simulator.mutation;

/** Deliberate bugs in failure detection and in the lease. */
final class FailoverMistakes {
    /** This one and the next are in the quorum service. */
    static final Mutation NO_LEASE = Mutation.of(
            "the quorum service ignores the lease", "QuorumService", "!lease.covers(counted.ring())", "false");

    static final Mutation SUSPEND_NOT_COUNTED = Mutation.of(
            "a query ignores a suspend", "LeaseTracker", "lease.afterSuspend(clock.suspendedNanos())", "lease");

    static final Mutation EVICTION_NOT_NOTICED = Mutation.of(
            "a node ignores that the others have continued without it",
            "LeaseKeeper",
            "if (ringSequence == 0 ||",
            "if (true ||");

    static final Mutation MARGIN_FOR_ONE_CLOCK = Mutation.of(
            "a node allows only for its own clock's drift",
            "FailoverTiming",
            "FAST_CLOCK_STEPS = 11;",
            "FAST_CLOCK_STEPS = 10;");

    static final Mutation NO_GATE =
            Mutation.of("a ring is committed despite promises", "CommitGate", "if (waitNanos <= 0) {", "if (true) {");

    static final Mutation NO_WAIT_AFTER_RESTART = Mutation.of(
            "a restarted node ignores the promises of its previous process",
            "RestartWait",
            "return isSettled ? 0 : nanos;",
            "return 0;");

    static final Mutation NO_OVERLAP_PUBLISHED = Mutation.of(
            "a ring without a lease publishes no overlap", "LeaseKeeper", "corosyncMillis + deviceMillis", "0");

    static final Mutation LEASE_SHORTER_THAN_RENEWAL = leaseDividedBy(30);

    static final Mutation LEASE_SHORTER_THAN_TOKEN = leaseDividedBy(2);

    static final Mutation NO_PROMISE_ACCEPTED =
            Mutation.of("no promise is accepted", "LeaseKeeper", "&& durationNanos > 0", "&& false");

    static final Mutation EARLY_EVICTION = Mutation.of(
            "a member is evicted after half the token timeout",
            "PeerMeasurements",
            "void configure(FailoverSettings next) {",
            """
            void configure(FailoverSettings given) {
                FailoverSettings next = new FailoverSettings(given.enabled(), given.baseTokenMillis() / 2,
                        given.evictionMillis() / 2, given.quarantineMillis(), given.votes(), given.expectedVotes());
            """);

    static final Mutation LATE_WITHDRAWAL = Mutation.of(
            "a node without a majority waits for Corosync's timeouts",
            "Failover",
            "if (candidates.size() <= 1) {",
            "if (candidates.size() <= 1 || !published.hasMajority()) {");

    static final Mutation EARLY_EVICTION_OF_A_DAEMON = Mutation.of(
            "the consensus timeout is shortened although a daemon is a member",
            "Gathering",
            "consensusTimer, context.settings.consensusMillis()",
            "consensusTimer, context.settings.consensusMillis() / (failover.isEnabled() ? 4 : 1)");

    static final Mutation SELF_QUARANTINE = Mutation.of(
                    "a node that has lost its majority stays alone for the quarantine time",
                    "Failover",
                    "public void installed(NodeSet left, NodeSet lost) {",
                    """
                    private Long aloneUntilNanos;

                    public void installed(NodeSet left, NodeSet lost) {
                        if (!left.isEmpty() && !peers.isMajority(context.members)) {
                            aloneUntilNanos = context.loop.nanoTime() + peers.settings().quarantineMillis() * 1_000_000;
                        }
                    """)
            .and(
                    "if (isSettling ||",
                    "if ((aloneUntilNanos != null && context.loop.nanoTime() < aloneUntilNanos) || isSettling ||");

    static final Mutation NO_FAST_EVICTION = Mutation.of(
            "unresponsive members are evicted only by Corosync's timeouts",
            "Failover",
            "membership.fail(failed, GatherReason.MEMBERS_UNRESPONSIVE);",
            "");

    private FailoverMistakes() {}

    private static Mutation leaseDividedBy(int divisor) {
        return Mutation.of(
                "a node counts only 1/" + divisor + " of a promise",
                "LeaseKeeper",
                "pingNanos + countedNanos",
                "pingNanos + countedNanos / " + divisor);
    }
}
