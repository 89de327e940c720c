package carousel.shell.internal.coordinator;

import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.ProblemSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Reports the coordinators on this node that serve no operations. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class CoordinatorProblems implements ProblemSource {
    @Override
    public CompletionStage<List<Problem>> problems() {
        try {
            return CompletableFuture.completedFuture(ManagedCoordinator.all().stream()
                    .flatMap(coordinator -> coordinator.problem().stream())
                    .toList());
        } catch (NoClassDefFoundError runtimeWithoutJmx) {
            return CompletableFuture.completedFuture(List.of());
        }
    }
}
