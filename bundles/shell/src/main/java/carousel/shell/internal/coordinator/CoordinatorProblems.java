package carousel.shell.internal.coordinator;

import carousel.api.internal.ServiceReport;
import java.util.concurrent.CompletableFuture;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Reports the coordinators on this node that serve no operations. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class CoordinatorProblems implements ServiceReport.Source {
    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        try {
            return CompletableFuture.completedFuture(ServiceReport.of(ManagedCoordinator.all().stream()
                    .flatMap(coordinator -> coordinator.problem().stream())
                    .toList()));
        } catch (NoClassDefFoundError runtimeWithoutJmx) {
            return CompletableFuture.completedFuture(ServiceReport.NONE);
        }
    }
}
