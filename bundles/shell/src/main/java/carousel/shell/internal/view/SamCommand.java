package carousel.shell.internal.view;

import carousel.api.node.Node;
import carousel.api.node.NodeNames;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.shell.internal.command.Responses;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell command {@code carousel:sam}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = SamCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=sam"})
public final class SamCommand {
    private static final String HELP = """
            Lists or controls the applications that this node supervises.

            Usage:
              sam [list]                List the applications, and the owners of singletons.
              sam start APPLICATION     Start a stopped or failed application.
              sam stop APPLICATION      Stop it until it is started again.
              sam restart APPLICATION   Stop it, wait for its exit, and start it.
              sam fail APPLICATION      Kill it without a restart.
              sam takeover APPLICATION  Start a singleton without the other node of a two_node cluster.

            Each action affects only this node, so stop and fail move a singleton to another node.
            "cluster move", "cluster disable" and "cluster freeze" act on all nodes, and survive restarts.
            On the last owner of a frozen singleton, start and restart run one instance; other nodes reject them.
            Start also clears the warning that this node gave a singleton up.
            Use takeover only if you know that the other node is down.

            Options:
              --json  Print the list as JSON.

            Examples:
              sam restart shop""";

    private static final String TIMEOUT_MESSAGE = "The request did not finish within " + Responses.TIMEOUT_SECONDS
            + " seconds. Run \"sam\" to see the current state.";

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Sam sam;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Node node;

    @Descriptor(HELP)
    public String sam(String[] arguments) throws CommandFailure, InterruptedException {
        CommandLine line = CommandLine.parse(HELP, arguments);
        if (line.isHelp()) {
            return HELP;
        }
        Sam service = sam;
        if (service == null) {
            throw new CommandFailure(
                    "Process supervision is not available. Start the bundle carousel.service.sam, which is in the distributions standard and full.");
        }
        List<ApplicationStatus> applications = Responses.await(service.applications(), Responses.NO_RESPONSE);
        if (line.subcommand().equals("list")) {
            return line.isJson() ? SamText.json(applications).text() : SamText.of(applications, nodeNames());
        }
        String name = line.operands().get(0);
        boolean isSingleton =
                applications.stream().anyMatch(each -> each.name().equals(name) && each.singleton() != null);
        String scope = isSingleton ? " on this node; another node may run it" : "";
        return switch (line.subcommand()) {
            case "start" ->
                confirm(service.start(name), name + (isSingleton ? " may run on this node" : " is started"));
            case "stop" -> confirm(service.stop(name), name + " is stopped" + scope);
            case "restart" -> confirm(service.restart(name), name + " is restarted");
            case "takeover" -> confirm(service.takeOver(name), name + " may start without the other node");
            default -> confirm(service.markFailed(name), name + " is marked as failed" + scope);
        };
    }

    /** Returns the nodes' names, or none while the engine is being replaced. Supervision continues meanwhile. */
    private NodeNames nodeNames() throws InterruptedException {
        Node running = node;
        return running == null
                ? NodeNames.NONE
                : Responses.optional(running.configuration(), 1)
                        .map(NodeNames::of)
                        .orElse(NodeNames.NONE);
    }

    /** Returns the application names for tab completion. */
    public List<String> complete(String placeholder) throws InterruptedException {
        Sam service = sam;
        return service == null
                ? List.of()
                : Responses.optional(service.applications(), 1).orElse(List.of()).stream()
                        .map(ApplicationStatus::name)
                        .toList();
    }

    private static String confirm(CompletableFuture<Void> request, String confirmation)
            throws CommandFailure, InterruptedException {
        Responses.await(request, TIMEOUT_MESSAGE);
        return confirmation;
    }
}
