package carousel.service.quorum.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.config.QuorumConfiguration.TieBreakerNode;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the keys {@code runtime.votequorum.*} (services reference 5.4). The map may be bound and unbound on any
 * thread.
 */
final class VotequorumKeys {
    private static final String PREFIX = "runtime.votequorum.";

    /** Guarded by this. */
    private @Nullable Icmap map;
    /** The keys currently published; empty while votequorum is not running. Guarded by this. */
    private Map<String, CmapValue> published = Map.of();
    /** Whether the configuration has been reloaded. Event loop only. */
    private boolean reloaded;

    synchronized void bind(Icmap newMap) {
        map = newMap;
        if (!published.isEmpty()) {
            newMap.setAll(published);
        }
    }

    synchronized void unbind(Icmap oldMap) {
        if (oldMap.equals(map)) {
            map = null;
        }
    }

    /** Records a reload. From then on {@code atb_type} is published even without a tie breaker. */
    void reloaded() {
        reloaded = true;
    }

    /**
     * Publishes the vote state. As in Corosync, keys of unconfigured features are absent, and the lowest and highest
     * node ids appear once this node has been quorate.
     */
    void update(VoteCount count) {
        VoteRules rules = count.rules();
        Map<String, CmapValue> next = new TreeMap<>();
        put(next, "this_node_id", unsigned(count.own().nodeId));
        put(next, "ev_barrier", CmapValue.unsigned32(count.barrier()));
        put(next, "two_node", flag(rules.twoNode()));
        if (rules.tieBreaker() != null) {
            put(next, "atb_type", CmapValue.unsigned32(tieBreaker(rules.tieBreaker())));
        } else if (reloaded || rules.start().hasTieBreakerKey()) {
            put(next, "atb_type", CmapValue.unsigned32(0));
        }
        if (count.hasWaitStatus()) {
            put(next, "wait_for_all_status", flag(count.waitsForAll()));
        }
        if (rules.device().wasConfigured()) {
            put(next, "qdevice_can_operate", flag(!rules.device().disabled()));
        }
        if (count.masterWins() || count.own().has(VoterFlags.DEVICE_MASTER_WINS)) {
            put(next, "qdevice_master_wins", flag(count.masterWins()));
        }
        if (count.partition().lowestOfQuorate() != 0) {
            put(next, "lowest_node_id", unsigned(count.partition().lowestOfQuorate()));
            put(next, "highest_node_id", unsigned(count.partition().highestOfQuorate()));
        }
        if (rules.start().tracking()) {
            put(next, "ev_tracking_barrier", CmapValue.unsigned32(count.trackingBarrier()));
        }
        publish(next);
    }

    private static CmapValue flag(boolean isSet) {
        return CmapValue.unsigned8(isSet ? 1 : 0);
    }

    private static CmapValue unsigned(int nodeId) {
        return CmapValue.unsigned32(Integer.toUnsignedLong(nodeId));
    }

    private static long tieBreaker(TieBreakerNode node) {
        return switch (node.choice()) {
            case LOWEST -> 1;
            case HIGHEST -> 2;
            case LIST -> 3;
        };
    }

    private static void put(Map<String, CmapValue> keys, String name, CmapValue value) {
        keys.put(PREFIX + name, value);
    }

    private synchronized void publish(Map<String, CmapValue> next) {
        if (next.equals(published)) {
            return;
        }
        Icmap target = map;
        if (target != null) {
            published.keySet().stream().filter(key -> !next.containsKey(key)).forEach(target::delete);
            target.setAll(next);
        }
        published = next;
    }

    /** Deletes the keys when votequorum stops. */
    synchronized void deleteAll() {
        reloaded = false;
        published = Map.of();
        if (map != null) {
            map.deleteAll(PREFIX);
        }
    }
}
