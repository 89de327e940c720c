package carousel.shell.internal.view;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupName;
import carousel.api.diagnosis.ClusterHealth;
import carousel.api.diagnosis.HealthReport;
import carousel.api.diagnosis.Problem;
import carousel.api.internal.ParentStatus;
import carousel.api.node.Node;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
import java.util.Set;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell command {@code carousel:doctor}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = DoctorCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=doctor"})
public final class DoctorCommand {
    private static final int FAULTS_FOUND = 2;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable ClusterHealth health;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Quorum quorum;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Votequorum votequorum;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Node node;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile ParentStatus.@Nullable Source satellite;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Cpg cpg;

    @Descriptor(Usage.DOCTOR)
    public void doctor(@Descriptor("options") String[] arguments) throws CommandFailure, InterruptedException {
        run(arguments, ToolOutput.ofCommand());
    }

    void run(String[] arguments, ToolOutput output) throws CommandFailure, InterruptedException {
        CommandLine options = CommandLine.parse(Usage.DOCTOR, arguments);
        if (options.isHelp()) {
            output.line(Usage.DOCTOR);
            return;
        }
        HealthReport report = Responses.await(Responses.running(health).report(), Responses.NO_RESPONSE);
        QuorumView votes = QuorumView.of(quorum, votequorum);
        Node running = node;
        FailoverView failover = new FailoverView(
                report.diagnosis().failover(),
                running == null ? null : Responses.await(running.configuration(), Responses.NO_RESPONSE),
                groups());
        ParentStatus parent = ParentView.of(satellite);
        output.line(
                options.isJson()
                        ? ParentView.addTo(DoctorJson.of(report, votes, failover, parent != null), parent)
                                .text()
                        : DoctorText.of(report, votes, failover, parent));
        if (report.problems().stream().anyMatch(Problem::isFault)) {
            throw new CommandFailure(FAULTS_FOUND, "");
        }
    }

    /** Returns the ring's process groups. A satellite has no ring, and would have to query its parent. */
    private Set<GroupName> groups() throws CommandFailure, InterruptedException {
        Cpg service = cpg;
        return service == null || satellite != null
                ? Set.of()
                : Responses.await(service.groups(), Responses.NO_RESPONSE).keySet();
    }
}
