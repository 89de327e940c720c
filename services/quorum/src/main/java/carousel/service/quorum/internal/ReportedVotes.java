package carousel.service.quorum.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.totem.Votes;
import carousel.api.totem.Votes.Rule;
import java.util.HashMap;
import java.util.Map;

/** Describes the votes to the ring, which needs them for the lease and for failure detection. */
final class ReportedVotes {
    private ReportedVotes() {}

    /** Returns the votes of a provider that does not count any. Failure detection still needs to know a majority. */
    static Votes withoutCount(ClusterConfiguration configuration) {
        Map<Integer, Long> byNode = configured(configuration);
        long sum = 0;
        for (long votes : byNode.values()) {
            sum += votes;
        }
        boolean isYkd = configuration.quorum().provider() == QuorumConfiguration.Provider.YKD;
        return new Votes(isYkd ? Rule.TIE_BREAKER : Rule.NO_PROVIDER, byNode, sum / 2 + 1, 0);
    }

    /** Returns the votes of votequorum: those that the members have reported, and the nodelist's for other nodes. */
    static Votes of(VoteCount count, ClusterConfiguration configuration) {
        Map<Integer, Long> byNode = configured(configuration);
        for (Voter voter : count.voters()) {
            if (voter.isMember()) {
                byNode.put(voter.nodeId, voter.votes);
            }
        }
        Rule rule = rule(count, configuration.quorum());
        boolean hasCounted = count.quorum() > 0;
        long majority = rule == Rule.MAJORITY && hasCounted ? count.quorum() : count.highestExpected() / 2 + 1;
        VoteRules.Device device = count.rules().device();
        long waitMillis = rule == Rule.DEVICE ? Math.max(device.timeoutMillis(), device.syncTimeoutMillis()) : 0;
        return new Votes(rule, byNode, majority, waitMillis);
    }

    private static Rule rule(VoteCount count, QuorumConfiguration quorum) {
        VoteRules rules = count.rules();
        if (rules.twoNode()) {
            return Rule.TWO_NODE;
        }
        if (quorum.device() != null || count.isDeviceRegistered()) {
            return Rule.DEVICE;
        }
        boolean breaksTies = rules.tieBreaker() != null
                || count.isLastManStanding()
                || rules.start().allowDownscale();
        return breaksTies ? Rule.TIE_BREAKER : Rule.MAJORITY;
    }

    private static Map<Integer, Long> configured(ClusterConfiguration configuration) {
        Map<Integer, Long> byNode = new HashMap<>(configuration.quorum().nodeVotes());
        for (NodeConfiguration node : configuration.nodes()) {
            byNode.putIfAbsent(node.nodeId(), 1L);
        }
        return byNode;
    }
}
