package carousel.service.sam.internal.singleton.placement;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.sam.internal.singleton.placement.Shutdown.Stage;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Knows the ring members that are shutting down. A node leaves the supervisors' group a moment before it leaves the
 * ring. It stays known for that moment, because its votes still count, and an instance that started then would be
 * killed. Use it on the placement's event loop only.
 */
final class Departures {
    /** A node has left the ring at the latest 14 s after it has begun to stop its bundles. */
    static final long MAX_LINGER_MILLIS = 30_000;

    private final EventLoop loop;
    private final Runnable changed;
    private final Map<Integer, Stage> stages = new TreeMap<>();

    /** For each of those nodes that has left the group, the timer that forgets it. */
    private final Map<Integer, LoopTimer> expiries = new HashMap<>();

    /** {@code changed} runs when a node is forgotten through the passing of time. */
    Departures(EventLoop loop, Runnable changed) {
        this.loop = loop;
        this.changed = changed;
    }

    void reported(int nodeId, Stage stage) {
        forget(nodeId);
        if (stage != Stage.NONE) {
            stages.put(nodeId, stage);
        }
    }

    void viewChanged(Collection<Integer> ring, Set<Integer> group) {
        for (int nodeId : Set.copyOf(stages.keySet())) {
            if (!ring.contains(nodeId) && !group.contains(nodeId)) {
                forget(nodeId);
            } else if (!group.contains(nodeId) && !expiries.containsKey(nodeId)) {
                stages.replace(nodeId, Stage.STOPS_CLUSTER, Stage.TAKES_QUORUM);
                LoopTimer expiry = loop.newTimer(() -> {
                    forget(nodeId);
                    changed.run();
                });
                expiry.start(TimeUnit.MILLISECONDS.toNanos(MAX_LINGER_MILLIS));
                expiries.put(nodeId, expiry);
            }
        }
    }

    private void forget(int nodeId) {
        stages.remove(nodeId);
        Optional.ofNullable(expiries.remove(nodeId)).ifPresent(LoopTimer::cancel);
    }

    Set<Integer> nodeIds() {
        return Set.copyOf(stages.keySet());
    }

    /** Returns a node that has reached this stage. */
    Optional<Integer> nodeIn(Stage stage) {
        return stages.entrySet().stream()
                .filter(node -> node.getValue().compareTo(stage) >= 0)
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
