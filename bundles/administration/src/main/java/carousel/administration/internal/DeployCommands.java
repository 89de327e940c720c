package carousel.administration.internal;

import carousel.administration.internal.Entry.Deployed;
import carousel.api.cpg.GroupMember;
import carousel.api.node.Node;
import carousel.text.Json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** The shell commands {@code carousel:deploy} and {@code carousel:undeploy}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = DeployCommands.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=deploy", "osgi.command.function=undeploy"})
public final class DeployCommands {
    private static final String USAGE = """
            deploy [--json] [-h] [FILE]
            undeploy [--json] [-h] NAME

            deploy sends a bundle to all nodes, checks it on each, and starts it node by node, replacing any earlier version.
            Without FILE, it lists the deployed bundles and where they run. undeploy removes a bundle by its symbolic name.
            If a node fails or you press Ctrl-C, all nodes roll the change back.
            options:
              --json  print one JSON object instead of lines
              -h      display this help

            Examples:
              deploy /srv/orders-1.2.0.jar
              deploy --json
              undeploy com.example.orders""";

    private final Administration administration;
    private final Node node;

    @Activate
    public DeployCommands(@Reference Administration administration, @Reference Node node) {
        this.administration = administration;
        this.node = node;
    }

    @Descriptor(USAGE)
    public void deploy(CommandSession session, @Descriptor("options") String[] commandLine)
            throws AdministrationException, InterruptedException {
        CommandArguments arguments = CommandArguments.parse("deploy", commandLine);
        if (arguments.help()) {
            Report.print(System.out, USAGE);
            return;
        }
        if (arguments.operands().size() > 1) {
            throw arguments.usageError("one file");
        }
        Initiator initiator = administration.initiator();
        Report report = Report.of(node, arguments.json());
        if (arguments.operands().isEmpty()) {
            list(initiator, report);
            return;
        }
        Path workingDirectory =
                Path.of(Objects.toString(session.get("tool_directory"), "")).toAbsolutePath();
        BundleFile file =
                BundleFile.read(workingDirectory.resolve(arguments.operands().get(0)));
        Outcome outcome = initiator.deploy(file, member -> report.line(member, "started"));
        // Create a new report, because the ring membership may have changed during the deployment.
        Report.of(node, arguments.json())
                .outcome(
                        file.name() + " " + file.version(),
                        "deployed",
                        new JsonObject().with("bundle", file.name()).with("version", file.version()),
                        outcome);
    }

    @Descriptor(USAGE)
    public void undeploy(@Descriptor("options") String[] commandLine)
            throws AdministrationException, InterruptedException {
        CommandArguments arguments = CommandArguments.parse("undeploy", commandLine);
        if (arguments.help()) {
            Report.print(System.out, USAGE);
            return;
        }
        if (arguments.operands().size() != 1) {
            throw arguments.usageError("the symbolic name of one bundle");
        }
        String name = arguments.operands().get(0);
        Report report = Report.of(node, arguments.json());
        Outcome outcome = administration.initiator().undeploy(name, member -> report.line(member, "removed"));
        Report.of(node, arguments.json()).outcome(name, "undeployed", new JsonObject().with("bundle", name), outcome);
    }

    private static void list(Initiator initiator, Report report) throws AdministrationException, InterruptedException {
        List<JsonObject> bundles = new ArrayList<>();
        for (Deployed bundle : initiator.catalogue().bundles()) {
            Map<GroupMember, Reply> replies = initiator.inspect(bundle.name());
            report.line(bundle.name() + " " + bundle.version());
            replies.forEach((member, reply) -> report.line(
                    "  " + report.names().name(member.nodeId()) + ": " + (reply.isDone() ? "runs" : reply.problem())));
            bundles.add(new JsonObject()
                    .with("bundle", bundle.name())
                    .with("version", bundle.version())
                    .with("sha256", bundle.digest())
                    .with("nodes", report.nodes(replies)));
        }
        if (bundles.isEmpty()) {
            report.line("Nothing is deployed.");
        }
        report.object(new JsonObject().with("bundles", bundles).with("absent", report.absent(initiator.nodes())));
    }
}
