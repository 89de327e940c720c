package carousel.service.maglev.internal.common.control;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Decides when the backends of a node in standby begin to drain. Standby also moves the node's balanced floating
 * addresses. Their new owner knows no flows yet, and finds a flow's backend only while that is in the lookup table. The
 * drain therefore waits until the new owner has seen the active flows. Use only on the event loop.
 */
final class DrainDelay {
    private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Consumer<Set<Integer>> listener;
    private final LoopTimer timer;
    private boolean movesBalancedAddresses;
    private Set<Integer> standby = Set.of();
    private Set<Integer> draining = Set.of();

    /** @param listener receives the ids of the nodes whose backends drain */
    DrainDelay(EventLoop loop, Consumer<Set<Integer>> listener) {
        this.listener = listener;
        timer = loop.newTimer(() -> drain(standby));
    }

    void configure(List<FloatingSettings> floating) {
        movesBalancedAddresses = floating.stream()
                .flatMap(section -> section.addresses().stream())
                .anyMatch(FloatingSettings.Address::isBalanced);
    }

    void setStandby(Set<Integer> nodeIds) {
        if (movesBalancedAddresses && !standby.containsAll(nodeIds)) {
            timer.start(DELAY_NANOS);
        }
        standby = nodeIds;
        Set<Integer> now = new HashSet<>(nodeIds);
        if (timer.isRunning()) {
            now.retainAll(draining);
        }
        drain(now);
    }

    private void drain(Set<Integer> nodeIds) {
        draining = nodeIds;
        listener.accept(nodeIds);
    }

    void stop() {
        timer.cancel();
    }
}
