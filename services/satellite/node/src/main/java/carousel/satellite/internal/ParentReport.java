package carousel.satellite.internal;

import carousel.api.internal.ParentStatus;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** Reports the satellite's parent, or why it has none, to the status commands and the list of problems. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {ParentStatus.Source.class, ServiceReport.Source.class})
public final class ParentReport implements ParentStatus.Source, ServiceReport.Source {
    private final ParentLink parent;

    @Activate
    public ParentReport(@Reference SatelliteRingFactory satellite) {
        parent = satellite.parent();
    }

    @Override
    public ParentStatus parentStatus() {
        return parent.status();
    }

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        ParentStatus status = parent.status();
        if (status.parentId() != 0) {
            return CompletableFuture.completedFuture(ServiceReport.NONE);
        }
        return CompletableFuture.completedFuture(ServiceReport.of(List.of(new Problem(
                Problem.Severity.CRITICAL,
                "no_parent",
                "",
                "The satellite has no parent: " + status.reason() + ".",
                "Run \"carousel satellites\" on a parent, which shows why it cannot connect. Check the satellite's"
                        + " address, its firewall and its credentials."))));
    }
}
