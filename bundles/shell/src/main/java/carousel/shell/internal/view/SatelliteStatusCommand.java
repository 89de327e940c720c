package carousel.shell.internal.view;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.ParentStatus;
import carousel.api.internal.diagnosis.Problem;
import carousel.shell.internal.command.Responses;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
import carousel.text.health.ProblemFormat;
import carousel.text.health.ProblemJson;
import carousel.text.json.Json;
import java.util.List;
import java.util.Map;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell command {@code carousel:cluster} of a satellite, so that one monitoring check serves all machines. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = SatelliteStatusCommand.class,
        property = {
            "osgi.command.scope=carousel",
            "osgi.command.function=cluster",
            // With a mandatory reference, bnd would make every distribution need the satellite's bundle.
            "satellite.cardinality.minimum:Integer=1",
            "carousel.optional=true"
        })
public final class SatelliteStatusCommand {
    private static final String USAGE = """
            Shows this satellite's parent and problems. Manage the cluster on a ring member.

            Usage:
              cluster [status]

            Options:
              --check  Report like a Nagios plugin: exit with 0 (OK), 1 (warning) or 2 (critical).
              --json   Print JSON.

            Examples:
              cluster status --check""";

    /** The results of a Nagios plugin, by exit status. */
    private static final List<String> LEVELS = List.of("OK", "WARNING", "CRITICAL");

    private record Verdict(String check, String summary) {}

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile ParentStatus.@Nullable Source satellite;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile NodeSnapshot.@Nullable Source snapshots;

    @Descriptor(USAGE)
    public void cluster(@Descriptor("options") String[] arguments) throws CommandFailure, InterruptedException {
        ToolOutput output = ToolOutput.ofCommand();
        CommandLine options = CommandLine.parse(USAGE, arguments);
        if (options.isHelp()) {
            output.line(USAGE);
            return;
        }
        List<Problem> problems = Responses.await(Responses.running(snapshots).take(), Responses.NO_RESPONSE)
                .problems();
        ParentStatus parent = Responses.running(satellite).parentStatus();
        Object json = options.isJson()
                ? Json.merge(ParentView.json(parent), Map.of("problems", ProblemJson.of(problems)))
                : null;
        if (options.has("--check")) {
            check(parent, problems.stream().filter(Problem::isFault).toList(), json, output);
        } else if (json != null) {
            output.line(Json.text(json));
        } else {
            output.line("Parent    " + Printable.of(parent.describe()) + "\n\n" + ProblemFormat.text(problems));
        }
    }

    private static void check(ParentStatus parent, List<Problem> faults, @Nullable Object json, ToolOutput output)
            throws CommandFailure {
        long critical = faults.stream()
                .filter(fault -> fault.severity() == Problem.Severity.CRITICAL)
                .count();
        int status = critical > 0 || parent.parentId() == 0 ? 2 : faults.isEmpty() ? 0 : 1;
        String summary = parent.parentId() == 0
                ? "The satellite has no parent: " + parent.reason() + "."
                : "The parent is " + parent.describe() + ". "
                        + (faults.isEmpty()
                                ? "There are no faults."
                                : faults.get(0).message());
        if (json != null) {
            output.line(Json.text(Json.merge(json, new Verdict(LEVELS.get(status), summary))));
        } else {
            output.line("CAROUSEL " + LEVELS.get(status) + " - " + plain(summary) + " | critical=" + critical
                    + " warning=" + (faults.size() - critical));
            faults.forEach(
                    fault -> output.line(plain(fault.severity() + ": " + fault.message() + " " + fault.advice())));
        }
        if (status != 0) {
            throw new CommandFailure(status, "");
        }
    }

    /** Removes the bars, because Nagios takes everything after one for performance data. */
    private static String plain(String text) {
        return Printable.of(text.strip()).replace('|', '/');
    }
}
