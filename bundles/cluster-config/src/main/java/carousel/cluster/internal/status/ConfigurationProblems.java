package carousel.cluster.internal.status;

import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.process.ThreadPools;
import carousel.cluster.internal.ClusterComponent;
import carousel.cluster.internal.ManagedNode;
import carousel.cluster.internal.protocol.ChangeParticipant;
import carousel.cluster.internal.protocol.MemberRequest;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** Reports the problems of this node's managed files, such as an edit by hand or a change that needs a restart. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ConfigurationProblems implements ServiceReport.Source {
    private final ClusterComponent component;

    @Activate
    public ConfigurationProblems(@Reference ClusterComponent component) {
        this.component = component;
    }

    static Problem problem(String message) {
        return new Problem(Problem.Severity.WARNING, "configuration", "", message, "");
    }

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        if (!component.isManaged()) {
            return CompletableFuture.completedFuture(ServiceReport.NONE);
        }
        return CompletableFuture.supplyAsync(
                        () -> readMessages().stream()
                                .map(ConfigurationProblems::problem)
                                .toList(),
                        ThreadPools.shared())
                .thenApply(ServiceReport::of);
    }

    private List<String> readMessages() {
        ManagedNode node;
        try {
            node = component.node();
        } catch (ClusterException e) {
            return List.of(e.reason());
        }
        ChangeParticipant participant = node.participant();
        Revision current = participant.committed();
        List<String> messages = new ArrayList<>(node.listenerProblems());
        current.member(participant.nodeId())
                .ifPresent(self -> participant
                        .handle(self.fingerprint(), MemberRequest.of(MemberRequest.Kind.STATUS, current))
                        .text()
                        .lines()
                        .forEach(messages::add));
        return List.copyOf(messages);
    }
}
