package carousel.shell.internal.coordinator;

import carousel.api.internal.ServiceReport;
import carousel.api.internal.VoterGroup;
import carousel.api.internal.diagnosis.Problem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Reports the coordinators on this node that serve no operations, and the voters of the others. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class CoordinatorProblems implements ServiceReport.Source {
    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        try {
            List<ManagedCoordinator> all = ManagedCoordinator.all();
            List<Problem> problems =
                    all.stream().flatMap(each -> each.problem().stream()).toList();
            List<VoterGroup> groups =
                    all.stream().flatMap(each -> each.voterGroup().stream()).toList();
            return CompletableFuture.completedFuture(
                    new ServiceReport(problems, List.of(), List.of(), List.of(), List.of(), groups));
        } catch (NoClassDefFoundError runtimeWithoutJmx) {
            return CompletableFuture.completedFuture(ServiceReport.NONE);
        }
    }
}
