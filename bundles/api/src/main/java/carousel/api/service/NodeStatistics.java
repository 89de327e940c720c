package carousel.api.service;

import carousel.api.totem.RingCounter;
import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reads and resets a node's counters. The link counters are read with {@link NodeControl#status}. Use this interface
 * only on the event loop.
 */
@ProviderType
public interface NodeStatistics {
    /** The maximum number of scheduling misses (periods in which the event loop could not run) that are kept. */
    int MAX_MISSES = 10;

    /** Returns the ring's counters and gauges. */
    Map<RingCounter, Long> ring();

    /** Resets the ring's counters to 0. */
    void clearRing();

    /** Resets the counters of the links and of the link manager to 0. */
    void clearLinks();

    /** Returns a service's message counts, indexed by function number; empty if the service is not attached. */
    List<ServiceTraffic> traffic(int serviceId);

    /** Returns up to {@link #MAX_MISSES} recent scheduling misses, newest first. */
    List<SchedulingMiss> misses();

    /** Discards the recorded scheduling misses. */
    void clearMisses();
}
