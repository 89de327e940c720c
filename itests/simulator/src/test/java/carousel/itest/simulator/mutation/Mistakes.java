package carousel.itest.simulator.mutation;

import java.util.List;

/** The deliberate bugs that {@link MutationTest} injects. */
final class Mistakes {
    /** In {@code services/quorum}. */
    static final List<Mutation> VOTES = List.of(
            Mutation.of("half of the votes are enough", "VoteCount", "(expected + 2) / 2", "(expected + 1) / 2"),
            Mutation.of(
                    "a reload leaves the expected votes as they were",
                    "VoteCount",
                    "own.expectedVotes = Math.max(votes.expected(), leastExpected());",
                    "own.expectedVotes = own.expectedVotes == 0 ? votes.expected() : own.expectedVotes;"),
            Mutation.of(
                    "new votes are not announced after a reload",
                    "VotequorumService",
                    "announce(); if (own.votes != votes) {",
                    "if (false) {"));

    /** In {@code bundles/totem}. */
    static final List<Mutation> ALL = List.of(
            Mutation.of(
                    "a requested message is not sent again",
                    "RetransmitList",
                    "context.network.broadcast(frame.datagram(), false);",
                    ""),
            Mutation.of(
                            "messages are delivered before a gap is closed",
                            "OrderedDelivery",
                            "context.highDelivered != window.aru()",
                            "context.highDelivered != window.highSeq()")
                    .and("""
                            throw new IllegalStateException(
                                "message " + Integer.toUnsignedString(seq) + " to be delivered is gone: " + window);
                            """, "context.highDelivered = seq; continue;"),
            Mutation.of(
                    "the old ring's messages are forgotten",
                    "RingRecovery",
                    "if (isSomethingMissing) {",
                    "if (false) {"),
            Mutation.of(
                    "one of the old ring's messages is forgotten",
                    "RecoveryQueue",
                    "SequenceNumber.precedes(low, window.lastReleased()) ? window.lastReleased() : low;",
                    "(SequenceNumber.precedes(low, window.lastReleased()) ? window.lastReleased() : low) + 1;"),
            Mutation.of(
                    "a member that misses messages is not marked",
                    "Commitment",
                    "CommitToken.receivedFlag(token, entry, false);",
                    ""),
            Mutation.of("a ring id is used again", "Commitment", "RING_SEQUENCE_STEP = 4", "RING_SEQUENCE_STEP = 0"),
            Mutation.of(
                    "the ring id is not stored",
                    "Commitment",
                    "context.store.store(ringId.sequence());",
                    "context.store.load();"),
            Mutation.of("two messages change places", "OrderedDelivery", """
                    + window);
                    }
                    deliver(seq, frame);
                    """, """
                    + window);
                    }
                    DatagramFrame after = window.get(seq + 1);
                    if (after != null && seq % 16 == 3 && seq != window.aru()) {
                        deliver(seq + 1, after);
                        deliver(seq, frame);
                        context.highDelivered = seq + 1;
                    } else {
                        deliver(seq, frame);
                    }
                    """),
            Mutation.of(
                    "a message is delivered twice",
                    "OrderedDelivery",
                    "unpacker.unpack(frame);",
                    "unpacker.unpack(frame); if (seq % 64 == 9) { unpacker.unpack(frame); }"),
            Mutation.of(
                    "the transitional configuration is left out when nobody left",
                    "RingInstallation",
                    "if (context.running) { context.listener.configurationChanged(new ConfigurationChange( ConfigurationChange.Kind.TRANSITIONAL,",
                    "if (context.running && !left.isEmpty()) { context.listener.configurationChanged(new ConfigurationChange( ConfigurationChange.Kind.TRANSITIONAL,"),
            Mutation.of(
                    "after a gap, messages of members that are gone are delivered",
                    "OrderedDelivery",
                    "frame != null && originators.contains(Mcast.systemFrom(frame.bytes, frame.start))",
                    "frame != null"),
            Mutation.of(
                    "after a gap, nothing is delivered",
                    "OrderedDelivery",
                    "frame != null && originators.contains(Mcast.systemFrom(frame.bytes, frame.start))",
                    "false"),
            Mutation.of(
                    "more is acknowledged than was received",
                    "TokenPassing",
                    "OrfToken.aru(token, 0, window.aru());",
                    "OrfToken.aru(token, 0, window.highSeq());"),
            Mutation.of(
                    "messages are released before all members have them",
                    "TokenPassing",
                    "SequenceNumber.min(SequenceNumber.min(aru, lastAru), context.highDelivered)",
                    "context.highDelivered"),
            Mutation.of(
                    "a message of another ring is taken as one of the own",
                    "DatagramIntake",
                    "if (!RingIdField.matches(datagram, at + Mcast.RING_OFFSET, context.ringId)) {",
                    "if (!context.newMembers.contains(Mcast.systemFrom(datagram, at))) {"),
            Mutation.of(
                    "the loss of the token is ignored",
                    "RingStates",
                    "gather(GatherReason.TOKEN_LOST_IN_OPERATIONAL);",
                    ""),
            Mutation.of(
                    "a token is taken twice",
                    "TokenPassing",
                    "if (!SequenceNumber.precedes(tokenSeq, OrfToken.tokenSeq(received, at))) {",
                    "if (false) {"),
            Mutation.of(
                    "a ring is installed before all members have all messages",
                    "RingRecovery",
                    "quietVisits >= QUIET_VISITS_TO_COUNT && allMembersComplete ? rotations + 1 : 0",
                    "quietVisits >= 1 ? 2 : 0"),
            Mutation.of(
                    "a node from another ring counts as a transitional member",
                    "RingRecovery",
                    "context.members.contains(nodeId) && RingIdField.matches(commit, entry, context.installedRingId)",
                    "context.members.contains(nodeId)"),
            Mutation.of(
                    "more messages are sent at a visit than allowed",
                    "TokenFlowControl",
                    "Integer.compareUnsigned(windowLeft, maxMessages) < 0 ? windowLeft : maxMessages;",
                    "maxMessages + 2;"),
            Mutation.of(
                    "the half message of a member that left is kept",
                    "RingInstallation",
                    "delivery.forget(left.get(i));",
                    ""),
            Mutation.of(
                    "queued messages are lost when the membership changes",
                    "SendQueues",
                    "normal.isolatePartlySentMessage();",
                    "normal.clear();"),
            Mutation.of(
                    "messages of applications are sent before the end of the synchronisation",
                    "RingInstallation",
                    "context.waitingForTransition = true;",
                    ""),
            Mutation.of(
                    "a missing message is never requested", "RetransmitList", "if (!window.contains(seq)", "if (false"),
            Mutation.of(
                    "the token is parked before all members know its holder",
                    "TokenParking",
                    "boolean areOthersQuiet = quiet >= size - 1;",
                    "boolean areOthersQuiet = true;"),
            Mutation.of(
                    "a request that overtakes the token is forgotten",
                    "TokenParking",
                    "areOthersQuiet && !isWantedElsewhere;",
                    "areOthersQuiet;"));

    private Mistakes() {}
}
