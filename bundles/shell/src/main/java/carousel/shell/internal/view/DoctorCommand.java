package carousel.shell.internal.view;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.diagnosis.Problem;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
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
    volatile NodeSnapshot.@Nullable Source snapshots;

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
        NodeSnapshot snapshot = Responses.await(Responses.running(snapshots).take(), Responses.NO_RESPONSE);
        output.line(options.isJson() ? DoctorJson.of(snapshot) : DoctorText.of(snapshot));
        if (snapshot.problems().stream().anyMatch(Problem::isFault)) {
            throw new CommandFailure(FAULTS_FOUND, "");
        }
    }
}
