package carousel.service.quorum.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.QuorumConfiguration;
import carousel.api.totem.RingId;
import carousel.common.quorum.QuorumPrediction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Compares the prediction that commands show with the count that decides. */
class QuorumPredictionTest {
    private static final long[][] NODE_VOTES = {
        {1}, {1, 1}, {2, 1}, {1, 0}, {1, 1, 0}, {1, 1, 1}, {3, 1, 1}, {1, 1, 1, 1}, {2, 1, 2, 1}, {1, 1, 1, 1, 1}
    };

    private static final class Unobserved implements VoteCount.Observer {
        @Override
        public void quorumChanged() {}

        @Override
        public void expectedVotesChanged(long expectedVotes) {}

        @Override
        public void stateChanged() {}

        @Override
        public void trackingBarrierRaised(long expectedVotes) {}
    }

    @Test
    void agreesOnWeightedAndExpectedVotes() {
        for (long[] votes : NODE_VOTES) {
            compareAllPartitions(VoteSettings.votes(votes), 0, false);
            compareAllPartitions(VoteSettings.votes(votes).expectedVotes(8), 0, false);
        }
    }

    @Test
    void agreesThatExpectedVotesRiseToThosePresent() {
        VoteSettings settings = VoteSettings.nodes(4).expectedVotes(2);
        VoteCount count = countOfAll(settings, 1, false);
        assertEquals(3, count.quorum());
        assertEquals(3, predict(settings, 0, settings.nodeIds(), false).needed());
    }

    @Test
    void agreesOnTwoNode() {
        for (long[] votes : NODE_VOTES) {
            compareAllPartitions(VoteSettings.votes(votes).twoNode(), 0, false);
        }
    }

    @Test
    void agreesThatATieBreakerDisablesTwoNode() {
        VoteSettings settings = VoteSettings.nodes(2).twoNode().lowest();
        assertEquals(2, countOfAll(settings, 1, false).quorum());
        assertEquals(2, predict(settings, 0, settings.nodeIds(), false).needed());
    }

    @Test
    void agreesOnDevicesWhetherOrNotTheyVote() {
        for (boolean votes : List.of(true, false)) {
            for (long[] nodeVotes : NODE_VOTES) {
                compareAllPartitions(VoteSettings.votes(nodeVotes).device(1L), 1, votes);
            }
            for (int nodes = 2; nodes <= 5; nodes++) {
                compareAllPartitions(VoteSettings.nodes(nodes).device(null), nodes - 1, votes);
            }
        }
        compareAllPartitions(VoteSettings.nodes(2).twoNode().device(1L), 1, true);
    }

    @Test
    void agreesOnTheTieBreakerWhenOneNodeFails() {
        int wonTies = 0;
        for (long[] votes : NODE_VOTES) {
            VoteSettings settings = VoteSettings.votes(votes).lowest().waitForAll();
            for (int failed = 1; votes.length > 1 && failed <= votes.length; failed++) {
                List<Integer> rest = new ArrayList<>(settings.nodeIds());
                rest.remove(/* index */ failed - 1);
                VoteCount count = countOfAll(settings, rest.get(0), false);
                QuorumPrediction predicted = new QuorumPrediction(
                                settings.nodeVotes(), 0, count.highestExpected(), count.quorum(), false, 1)
                        .without(failed);
                count.ringFormed(rest, RingId.NONE);
                count.recount();
                assertEquals(count.isQuorate(), predicted.isQuorate(), predicted::toString);
                wonTies += (predicted.isQuorate() && !predicted.hasEnoughVotes()) ? 1 : 0;
            }
        }
        assertTrue(wonTies > 0);
    }

    private static void compareAllPartitions(VoteSettings settings, long deviceVotes, boolean hasDeviceVote) {
        List<Integer> all = settings.nodeIds();
        for (int subset = 1; subset < (1 << all.size()); subset++) {
            List<Integer> ring = new ArrayList<>();
            QuorumPrediction shrunk = predict(settings, deviceVotes, all, hasDeviceVote);
            for (int id : all) {
                if ((subset & (1 << (id - 1))) != 0) {
                    ring.add(id);
                } else {
                    shrunk = shrunk.without(id);
                }
            }
            VoteCount count = countOfAll(settings, ring.get(0), hasDeviceVote);
            count.ringFormed(ring, RingId.NONE);
            count.recount();
            QuorumPrediction predicted = predict(settings, deviceVotes, ring, hasDeviceVote);
            assertEquals(predicted, shrunk);
            assertEquals(
                    List.of(count.totalVotes(), count.highestExpected(), count.quorum(), count.isQuorate()),
                    List.of(predicted.present(), predicted.expected(), predicted.needed(), predicted.isQuorate()),
                    predicted::toString);
        }
    }

    private static QuorumPrediction predict(
            VoteSettings settings, long deviceVotes, List<Integer> ring, boolean hasDeviceVote) {
        QuorumConfiguration quorum = settings.quorum();
        return QuorumPrediction.of(
                new QuorumPrediction.Rules(
                        quorum.nodeVotes(),
                        quorum.expectedVotes(),
                        deviceVotes,
                        quorum.twoNode(),
                        quorum.autoTieBreaker()),
                ring,
                hasDeviceVote);
    }

    /** Returns a node's count after all nodes have formed a ring. Like the predictions, it skips wait_for_all. */
    private static VoteCount countOfAll(VoteSettings settings, int nodeId, boolean hasDeviceVote) {
        QuorumConfiguration quorum = settings.quorum();
        VoteRules rules = VoteRules.of(quorum, nodeId, warning -> {}).reloaded(quorum, nodeId, hasDeviceVote, w -> {});
        VoteCount count = new VoteCount(nodeId, rules, 0, new Unobserved());
        count.setDeviceFlags(hasDeviceVote ? VoterFlags.DEVICE_REGISTERED | VoterFlags.DEVICE_CASTS_VOTE : 0);
        count.ringFormed(settings.nodeIds(), RingId.NONE);
        long expected = Objects.requireNonNull(rules.votes()).expected();
        settings.nodeVotes().forEach((id, votes) -> count.nodeInfo(id, votes, expected, 0));
        count.cancelWaitForAll();
        return count;
    }
}
