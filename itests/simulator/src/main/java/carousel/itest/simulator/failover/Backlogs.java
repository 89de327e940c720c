package carousel.itest.simulator.failover;

import carousel.itest.simulator.SimulatedNode;
import java.util.Arrays;
import java.util.List;

/**
 * Measures the silence that a node observes while its timers run and it reads no packets. The node cannot tell such a
 * backlog from a cut. If a peer was already paused when the backlog began, the peer's silence includes both.
 */
final class Backlogs {
    private static final long NOT_PAUSED = Long.MAX_VALUE;

    private final List<SimulatedNode> nodes;
    private final long[] pausedSinceMillis;

    /** The longest pause of a peer that was in progress when each node's own pause began. */
    private final long[] earlierSilenceMillis;

    /** How long each node's timers have run during its current pause. */
    private final long[] unreadMillis;

    private long updatedMillis;

    Backlogs(List<SimulatedNode> nodes) {
        this.nodes = nodes;
        pausedSinceMillis = new long[nodes.size()];
        Arrays.fill(pausedSinceMillis, NOT_PAUSED);
        earlierSilenceMillis = new long[nodes.size()];
        unreadMillis = new long[nodes.size()];
    }

    /** Samples the nodes. Call it frequently. */
    void update(long nowMillis) {
        for (int i = 0; i < nodes.size(); i++) {
            if (!nodes.get(i).isPaused()) {
                pausedSinceMillis[i] = NOT_PAUSED;
                unreadMillis[i] = 0;
            } else if (pausedSinceMillis[i] == NOT_PAUSED) {
                pausedSinceMillis[i] = nowMillis;
                earlierSilenceMillis[i] =
                        nowMillis - Arrays.stream(pausedSinceMillis).min().orElseThrow();
            } else if (nodes.get(i).areTimersRunning()) {
                unreadMillis[i] += nowMillis - updatedMillis;
            }
        }
        updatedMillis = nowMillis;
    }

    /** Returns the longest silence of a peer that the node with this index observes in its backlog, or 0 without one. */
    long observedSilenceMillis(int node) {
        return unreadMillis[node] == 0 ? 0 : earlierSilenceMillis[node] + unreadMillis[node];
    }
}
