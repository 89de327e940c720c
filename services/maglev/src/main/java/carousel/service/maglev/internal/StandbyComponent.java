package carousel.service.maglev.internal;

import carousel.api.internal.maintenance.Maintenance;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Passes the nodes in standby to the balancer, which keeps the last set while the maintenance service is absent. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        immediate = true,
        service = {})
public final class StandbyComponent {
    private final AutoCloseable track;

    /** The service is optional, so that a distribution can have the balancer without the supervisor. */
    @Activate
    public StandbyComponent(
            @Reference MaglevComponent maglev,
            @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    Maintenance maintenance) {
        track = maintenance == null
                ? () -> {}
                : maintenance.track(state -> maglev.service().setStandbyNodes(state.standbyNodeIds()));
    }

    @Deactivate
    void deactivate() throws Exception {
        track.close();
    }
}
