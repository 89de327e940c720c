package carousel.shell.internal.view;

import carousel.api.internal.NodeNames;
import carousel.api.internal.ParentStatus;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.util.Collections;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell command {@code carousel:ring}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = RingCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=ring"})
public final class RingCommand {
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Node node;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile ParentStatus.@Nullable Source satellite;

    @Reference(
            target = "(carousel.problems=file)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policyOption = ReferencePolicyOption.GREEDY)
    volatile ServiceReport.@Nullable Source fileProblems;

    @Descriptor(Usage.RING)
    public String ring(@Descriptor("options") String[] arguments) throws CommandFailure, InterruptedException {
        CommandLine options = CommandLine.parse(Usage.RING, arguments);
        if (options.isHelp()) {
            return Usage.RING;
        }
        NodeStatus status = Responses.status(node);
        ParentStatus parent = ParentView.of(satellite);
        return options.isJson()
                ? Json.text(Json.merge(RingText.json(status), ParentView.json(parent)))
                : RingText.of(status, parent) + satelliteFileWarning(status);
    }

    /** A ring member with a satellite's file looks healthy. It is always alone, so other nodes skip the check. */
    private String satelliteFileWarning(NodeStatus status) throws InterruptedException {
        ServiceReport.Source source = fileProblems;
        if (source == null || status.ring().members().size() != 1) {
            return "";
        }
        ServiceReport.Query query = new ServiceReport.Query(
                status.nodeId(), NodeNames.of(status), Collections.emptySortedMap(), MaintenanceState.NONE, false);
        return Responses.optional(source.report(query), Responses.TIMEOUT_SECONDS)
                .orElse(ServiceReport.NONE)
                .own()
                .stream()
                .filter(problem -> problem.kind().equals("satellite_file"))
                .map(problem -> "\nWarning: " + problem.message() + " " + problem.advice())
                .findAny()
                .orElse("");
    }
}
