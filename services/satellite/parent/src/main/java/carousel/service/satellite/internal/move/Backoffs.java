package carousel.service.satellite.internal.move;

import carousel.service.satellite.internal.config.RebalanceSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Counts repeated events by node id, and forgets a node that has had none for a long time. */
public final class Backoffs {
    private record History(int count, long lastSeconds) {}

    private final Map<Integer, History> histories = new HashMap<>();
    private long nowSeconds;

    /** Advances the time by one second. */
    public void poll(RebalanceSettings settings) {
        nowSeconds++;
        histories.values().removeIf(history -> nowSeconds - history.lastSeconds() > settings.forgetSeconds());
    }

    public void record(int nodeId) {
        History before = histories.get(nodeId);
        histories.put(nodeId, new History(before == null ? 1 : before.count() + 1, nowSeconds));
    }

    /** Returns whether the backoff after the node's last event is over. */
    public boolean hasElapsed(int nodeId, RebalanceSettings settings) {
        History history = histories.get(nodeId);
        return history == null || nowSeconds - history.lastSeconds() >= settings.backoffSeconds(history.count());
    }

    public Map<Integer, Integer> counts() {
        Map<Integer, Integer> counts = new TreeMap<>();
        histories.forEach((nodeId, history) -> counts.put(nodeId, history.count()));
        return counts;
    }

    public void clear() {
        histories.clear();
    }
}
