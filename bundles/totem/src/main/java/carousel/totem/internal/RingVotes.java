package carousel.totem.internal;

import carousel.api.internal.totem.FailoverSettings;
import carousel.api.totem.Votes;
import carousel.api.totem.Votes.Rule;
import java.util.HashMap;
import java.util.Map;

/** Adds up the votes that the quorum service has reported. */
public final class RingVotes {
    private Votes votes = new Votes(Rule.NO_PROVIDER, Map.of(), 1, 0);
    private boolean isReported;

    void report(Votes reported) {
        votes = reported;
        isReported = true;
    }

    /** Uses the votes of the settings, unless a quorum service has reported its own. */
    void setDefault(FailoverSettings settings) {
        if (!isReported) {
            Map<Integer, Long> byNode = new HashMap<>();
            settings.votes().forEach((nodeId, count) -> byNode.put(nodeId, (long) count));
            Rule rule = settings.hasTieBreaker() ? Rule.TIE_BREAKER : Rule.NO_PROVIDER;
            votes = new Votes(rule, byNode, settings.expectedVotes() / 2 + 1, 0);
        }
    }

    public Rule rule() {
        return votes.rule();
    }

    /** Returns whether a device or a tie-breaker can make one partition quorate although it has no majority. */
    public boolean hasTieBreaker() {
        return rule() == Rule.DEVICE || rule() == Rule.TIE_BREAKER;
    }

    public long deviceWaitMillis() {
        return votes.deviceWaitMillis();
    }

    public long of(int nodeId) {
        return votes.of(nodeId);
    }

    public long majority() {
        return votes.majority();
    }

    /** Returns whether the other configured nodes have at least as many votes as this. */
    public boolean isAtMostHalf(long sum) {
        long total = 0;
        for (long count : votes.byNode().values()) {
            total += count;
        }
        return 2 * sum <= total;
    }

    public boolean isMajority(long sum) {
        return sum >= votes.majority();
    }

    public boolean isMajority(NodeSet nodes) {
        return isMajority(sum(nodes));
    }

    /** Returns whether the nodes are a majority together with one more node, which may be among them. */
    public boolean isMajorityWith(int nodeId, NodeSet nodes) {
        return isMajority(sum(nodes) + (nodes.contains(nodeId) ? 0 : of(nodeId)));
    }

    public long sum(NodeSet nodes) {
        long sum = 0;
        for (int i = 0; i < nodes.size(); i++) {
            sum += of(nodes.get(i));
        }
        return sum;
    }
}
