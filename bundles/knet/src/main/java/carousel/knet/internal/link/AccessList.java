package carousel.knet.internal.link;

import carousel.api.internal.knet.AccessRule;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which source addresses a link accepts. The first matching rule applies, and a source that matches no rule is
 * rejected (knet-wire 3.2).
 */
public final class AccessList {
    private List<AccessRule> rules;

    /** The last accepted source. Caching it saves evaluating the rules, which copies addresses, for every packet. */
    private @Nullable InetAddress accepted;

    AccessList(List<AccessRule> rules) {
        this.rules = List.copyOf(rules);
    }

    public void set(List<AccessRule> newRules) {
        rules = List.copyOf(newRules);
        accepted = null;
    }

    public boolean accepts(InetAddress source) {
        if (source.equals(accepted)) {
            return true;
        }
        for (AccessRule rule : rules) {
            if (rule.matches(source)) {
                boolean isAccepted = rule.action() == AccessRule.Action.ACCEPT;
                if (isAccepted) {
                    accepted = source;
                }
                return isAccepted;
            }
        }
        return false;
    }
}
