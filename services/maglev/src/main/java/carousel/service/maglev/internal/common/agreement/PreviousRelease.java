package carousel.service.maglev.internal.common.agreement;

import carousel.api.cpg.GroupMember;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * For nodes of 0.8.0: the two differences that a balancer must bridge while they are in its group. They know the key
 * {@code fallback} of a pool only by another name, and they size the table of a NAT pool like any other. Use an
 * instance only on the event loop.
 */
public final class PreviousRelease {
    private static final Pattern FALLBACK_KEY = Pattern.compile("(pool\\.[^.]+\\.)(?:(fallback)|last_resort)");

    /** The balancers that have sent {@link BalancerMessages.SmallNatTables}, which those of 0.8.0 do not. */
    private final Set<GroupMember> upgraded = new HashSet<>();

    /**
     * Converts between a key's name in the configuration and its name in messages and in the stored {@link Overlay}.
     * It swaps the two names, so a file that has the removed key {@code last_resort} is invalid for every reader.
     */
    static String swapFallbackName(String key) {
        Matcher matcher = FALLBACK_KEY.matcher(key);
        if (!matcher.matches()) {
            return key;
        }
        return matcher.group(1) + (matcher.group(2) == null ? "fallback" : "last_resort");
    }

    /** Records that a balancer has sent {@link BalancerMessages.SmallNatTables}. */
    public void upgraded(GroupMember balancer) {
        upgraded.add(balancer);
    }

    public void membershipChanged(List<GroupMember> balancers) {
        upgraded.retainAll(balancers);
    }

    /**
     * Adds the key that gives the NAT pools the tables of 0.8.0, if another balancer runs that release. A connection
     * survives a failover only between balancers with equal tables.
     */
    public void keepNatTables(int nodeId, AgreedState agreed, MaglevSettings running, SortedMap<String, String> keys) {
        boolean isInGroup = agreed.nodes().stream()
                .anyMatch(node -> node != nodeId && upgraded.stream().noneMatch(member -> member.nodeId() == node));
        if (isInGroup
                && running.pools().values().stream()
                        .anyMatch(pool -> pool.usesNat() && !keys.containsKey("pool." + pool.name() + ".table_size"))) {
            keys.putIfAbsent("table_size", Integer.toString(MaglevTable.DEFAULT_SIZE));
        }
    }
}
