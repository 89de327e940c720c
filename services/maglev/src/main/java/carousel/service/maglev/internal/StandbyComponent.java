package carousel.service.maglev.internal;

import carousel.api.maintenance.Maintenance;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Passes the nodes in standby to the balancer, which keeps the last set while the maintenance service is absent. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        immediate = true,
        service = {})
public final class StandbyComponent {
    private final AutoCloseable track;

    @Activate
    public StandbyComponent(@Reference MaglevComponent maglev, @Reference Maintenance maintenance) {
        track = maintenance.track(state -> maglev.service().setStandbyNodes(state.standbyNodeIds()));
    }

    @Deactivate
    void deactivate() throws Exception {
        track.close();
    }
}
