package carousel.service.mon.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.loop.EventLoop;
import carousel.api.service.ServiceContext;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Corosync's resource monitoring service (id 6), which monitors the machine's memory use and load. */
final class MonService extends MachineService {
    private static final int SERVICE_ID = 6;

    private final MachineReadings machine;

    /** Empty while cmap or the node is unavailable. This field and the next are confined to the event loop. */
    private List<MonitoredResource> resources = List.of();

    private @Nullable CmapTrack track;

    MonService(MachineReadings machine) {
        super(SERVICE_ID, "mon", "corosync resource monitoring service", LoggerFactory.getLogger("MON"));
        this.machine = machine;
    }

    @Override
    void start(ServiceContext node, Icmap keys) {
        EventLoop loop = node.loop();
        resources = List.of(
                new MonitoredResource(
                        "memory_used",
                        CmapValue.signed32(0),
                        machine::memoryUsedPercent,
                        percent -> CmapValue.unsigned32((long) percent),
                        keys,
                        loop),
                new MonitoredResource("load_15min", load(0), machine::load15Minutes, MonService::load, keys, loop));
        resources.forEach(MonitoredResource::start);
        track = keys.trackAll(MonitoredResource.PREFIX, EnumSet.allOf(CmapEvent.Kind.class), loop, this::changed);
    }

    private static CmapValue load(double value) {
        return new CmapValue.DecimalValue(CmapType.DOUBLE, value);
    }

    private void changed(CmapEvent event) {
        resources.forEach(resource -> resource.changed(event.key()));
    }

    @Override
    void stop() {
        resources.forEach(MonitoredResource::stop);
        resources = List.of();
        CmapTrack activeTrack = track;
        track = null;
        if (activeTrack != null) {
            activeTrack.close();
        }
    }
}
