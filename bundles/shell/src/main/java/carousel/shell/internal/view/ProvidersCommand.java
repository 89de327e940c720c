package carousel.shell.internal.view;

import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell commands {@code carousel:providers} and {@code carousel:services}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = ProvidersCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=providers", "osgi.command.function=services"})
public final class ProvidersCommand {
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Node node;

    private final OsgiFramework framework;

    @Activate
    public ProvidersCommand(BundleContext context) {
        framework = new OsgiFramework(context);
    }

    @Descriptor(Usage.PROVIDERS)
    public String providers(CommandSession session, @Descriptor("options") String[] arguments)
            throws CommandFailure, InterruptedException {
        CommandLine options = CommandLine.parse(Usage.PROVIDERS, arguments);
        if (options.isHelp()) {
            return Usage.PROVIDERS;
        }
        List<Provider> providers = framework.providers();
        Set<Long> deployedIds =
                framework.deployed().stream().map(DeployedBundle::bundleId).collect(Collectors.toSet());
        // The status comes from the event loop, so by then the link manager has seen all of these providers.
        return format(
                options.isJson()
                        ? status ->
                                ProvidersText.json(providers, framework.chosenProviders(), status, framework.deployed())
                        : status -> ProvidersText.of(providers, framework.chosenProviders(), status)
                                        .text(Screen.of(session).colours())
                                + DeployedBundle.text(framework.deployed(), ZoneId.systemDefault())
                                + ProvidersText.reasons(providers, framework.chosenProviders(), status, deployedIds));
    }

    @Descriptor(Usage.SERVICES)
    public String services(CommandSession session, @Descriptor("options") String[] arguments)
            throws CommandFailure, InterruptedException {
        CommandLine options = CommandLine.parse(Usage.SERVICES, arguments);
        if (options.isHelp()) {
            return Usage.SERVICES;
        }
        List<InstalledService> services = framework.clusterServices();
        return format(
                options.isJson()
                        ? status -> ServicesText.json(services, status)
                        : status -> ServicesText.of(services, status)
                                .text(Screen.of(session).colours()));
    }

    private String format(Function<@Nullable NodeStatus, String> text) throws CommandFailure, InterruptedException {
        Node running = node;
        if (running == null) {
            // Print the list anyway, as it may show why no node is running. Responses.status() then throws.
            ToolOutput.ofCommand().line(text.apply(null));
        }
        return text.apply(Responses.status(running));
    }
}
