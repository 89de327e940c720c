package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.api.cpg.GroupMember;
import carousel.api.node.Node;
import carousel.common.group.PeerReply;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    private static final String DEPLOY = """
            Deploys a bundle on all nodes, or lists the deployed bundles.

            Usage:
              deploy       List the deployed bundles and where they run.
              deploy FILE  Check the bundle on each node, and start it node by node.

            The bundle replaces any earlier version.
            If a node fails or you press Ctrl-C, all nodes roll the change back.
            If a node is down or does not take part, the others keep the change, and the command exits with 1.

            Options:
              --json  Print JSON.

            Examples:
              deploy /srv/orders-1.2.0.jar
              deploy --json""";

    private static final String UNDEPLOY = """
            Removes a deployed bundle from all nodes.

            Usage:
              undeploy BUNDLE

            BUNDLE is a symbolic name.
            The command rejects the removal of a provider that a node needs to reach its peers.
            If a node fails or you press Ctrl-C, all nodes roll the change back.
            If a node is down or does not take part, the others keep the change, and the command exits with 1.

            Options:
              --json  Print JSON.

            Examples:
              undeploy com.example.orders""";

    private record DeploymentJson(String bundle, String version) {}

    private record BundleJson(String bundle, String version, String sha256, List<ReplyPrinter.ResultJson> nodes) {}

    private record ListJson(List<BundleJson> bundles, List<ReplyPrinter.AbsentJson> absent) {}

    private final Administration administration;
    private final Node node;

    @Activate
    public DeployCommands(@Reference Administration administration, @Reference Node node) {
        this.administration = administration;
        this.node = node;
    }

    @Descriptor(DEPLOY)
    public void deploy(CommandSession session, @Descriptor("options") String[] commandLine)
            throws CommandFailure, AdministrationException, InterruptedException {
        CommandLine arguments = CommandLine.parse(DEPLOY, commandLine);
        if (arguments.isHelp()) {
            ReplyPrinter.print(System.out, DEPLOY);
            return;
        }
        Initiator initiator = administration.initiator();
        ReplyPrinter report = ReplyPrinter.of(node, arguments.isJson());
        if (arguments.operands().isEmpty()) {
            list(initiator, report);
            return;
        }
        Path workingDirectory = new Caller(session::get).directory().toAbsolutePath();
        BundleFile file =
                BundleFile.read(workingDirectory.resolve(arguments.operands().get(0)));
        ChangeOutcome outcome = initiator.deploy(file, member -> report.line(member, "started"));
        if (outcome.isAdopted()) {
            initiator.inspect(file.name()).forEach((member, reply) -> {
                if (reply.content().hasRemaining()) {
                    report.line(member, state(reply));
                }
            });
        }
        // Create a new report, because the ring membership may have changed during the deployment.
        ReplyPrinter.of(node, arguments.isJson())
                .outcome(
                        file.name() + " " + file.version(),
                        "deployed",
                        new DeploymentJson(file.name(), file.version()),
                        outcome);
    }

    @Descriptor(UNDEPLOY)
    public void undeploy(@Descriptor("options") String[] commandLine)
            throws CommandFailure, AdministrationException, InterruptedException {
        CommandLine arguments = CommandLine.parse(UNDEPLOY, commandLine);
        if (arguments.isHelp()) {
            ReplyPrinter.print(System.out, UNDEPLOY);
            return;
        }
        String name = arguments.operands().get(0);
        ReplyPrinter report = ReplyPrinter.of(node, arguments.isJson());
        ChangeOutcome outcome = administration.initiator().undeploy(name, member -> report.line(member, "removed"));
        ReplyPrinter.of(node, arguments.isJson()).outcome(name, "undeployed", Map.of("bundle", name), outcome);
    }

    /** Describes a bundle on one node. The content of the reply says what its waiting parts need. */
    private static String state(PeerReply inspection) {
        if (!inspection.isDone()) {
            return inspection.problem();
        }
        return inspection.content().hasRemaining() ? "runs, but " + inspection.text() : "runs";
    }

    private static void list(Initiator initiator, ReplyPrinter report)
            throws AdministrationException, InterruptedException {
        List<BundleJson> bundles = new ArrayList<>();
        for (Deployed bundle : initiator.catalogue().bundles()) {
            Map<GroupMember, PeerReply> replies = initiator.inspect(bundle.name());
            report.line(bundle.name() + " " + bundle.version());
            replies.forEach(
                    (member, reply) -> report.line("  " + report.names().name(member.nodeId()) + ": " + state(reply)));
            bundles.add(new BundleJson(bundle.name(), bundle.version(), bundle.digest(), report.nodes(replies)));
        }
        if (bundles.isEmpty()) {
            report.line("Nothing is deployed.");
        }
        report.object(new ListJson(bundles, report.absent(initiator.nodes())));
    }
}
