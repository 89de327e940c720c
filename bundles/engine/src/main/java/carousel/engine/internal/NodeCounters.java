package carousel.engine.internal;

import carousel.api.internal.knet.Knet;
import carousel.api.internal.totem.Totem;
import carousel.api.service.NodeStatistics;
import carousel.api.service.SchedulingMiss;
import carousel.api.service.ServiceTraffic;
import carousel.api.totem.RingCounter;
import carousel.engine.internal.process.SchedulingMonitor;
import carousel.engine.internal.service.ServiceTable;
import java.util.List;
import java.util.Map;

/** Exposes the statistics of a node's components. */
record NodeCounters(Knet knet, Totem totem, ServiceTable services, SchedulingMonitor schedulingWatch)
        implements NodeStatistics {
    @Override
    public Map<RingCounter, Long> ring() {
        return totem.statistics();
    }

    @Override
    public void clearRing() {
        totem.clearStatistics();
    }

    @Override
    public void clearLinks() {
        knet.clearStatistics();
    }

    @Override
    public List<ServiceTraffic> traffic(int serviceId) {
        return services.traffic(serviceId);
    }

    @Override
    public List<SchedulingMiss> misses() {
        return schedulingWatch.misses();
    }

    @Override
    public void clearMisses() {
        schedulingWatch.clearMisses();
    }
}
