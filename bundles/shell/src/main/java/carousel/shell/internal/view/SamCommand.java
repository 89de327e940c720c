package carousel.shell.internal.view;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.ApplicationStops;
import carousel.api.internal.NodeNames;
import carousel.api.internal.maintenance.Maintenance;
import carousel.api.node.Node;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.shell.internal.command.Responses;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
            Stop and restart print a warning if the application had to be killed.
            Start also clears the warnings that this node gave a singleton up, or killed the application.
            Use takeover only if you know that the other node is down.

            Options:
              --json  Print the list as JSON.

            Examples:
              sam restart shop""";

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Sam sam;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Node node;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Maintenance maintenance;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable ApplicationStops stops;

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
            return line.isJson()
                    ? SamText.json(applications)
                    : SamText.of(
                            applications, configuration().map(NodeNames::of).orElse(NodeNames.NONE));
        }
        String name = line.operands().get(0);
        boolean isSingleton =
                applications.stream().anyMatch(each -> each.name().equals(name) && each.singleton() != null);
        Maintenance modes = maintenance;
        boolean isFrozen = modes != null && modes.state().frozen().contains(name);
        String scope = isSingleton && !isFrozen ? " on this node; another node may run it" : "";
        String started = isSingleton && isFrozen ? " starts on this node, and stays frozen" : " may run on this node";
        ApplicationStops watches = stops;
        ApplicationStops.Watch kills = watches == null ? ApplicationStops.Watch.NONE : watches.watchNode();
        int seconds = Responses.TIMEOUT_SECONDS
                + (watches == null ? 0 : (int) watches.stopTimeout(name).toSeconds());
        try (ApplicationStops.Progress _ = Responses.showProgress(watches)) {
            return switch (line.subcommand()) {
                case "start" -> confirm(service.start(name), seconds, name + (isSingleton ? started : " is started"));
                case "stop" ->
                    Responses.withWarnings(
                            confirm(service.stop(name), seconds, name + " is stopped" + scope),
                            kills.await(Duration.ZERO));
                case "restart" ->
                    Responses.withWarnings(
                            confirm(service.restart(name), seconds, name + " is restarted"),
                            kills.await(Duration.ZERO));
                case "takeover" -> confirm(service.takeOver(name), seconds, name + " may start without the other node");
                default -> confirm(service.markFailed(name), seconds, name + " is marked as failed" + scope);
            };
        }
    }

    /** Returns the configuration, or nothing while the engine is being replaced. Supervision continues meanwhile. */
    private Optional<ClusterConfiguration> configuration() throws InterruptedException {
        Node running = node;
        return running == null ? Optional.empty() : Responses.optional(running.configuration(), 1);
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

    private static String confirm(CompletableFuture<Void> request, int timeoutSeconds, String confirmation)
            throws CommandFailure, InterruptedException {
        Responses.await(
                request,
                timeoutSeconds,
                "The request did not finish within " + timeoutSeconds
                        + " seconds. Run \"sam\" to see the current state.");
        return confirmation;
    }
}
