package carousel.shell.internal.server;

import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.shell.internal.bundle.Bundles;
import carousel.shell.internal.bundle.ComponentCommands;
import carousel.shell.internal.cmapctl.KeyNames;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Services;
import carousel.shell.internal.cpgtool.GroupNames;
import carousel.shell.internal.view.LinkSelector;
import carousel.shell.internal.view.OsgiFramework;
import carousel.text.value.Booleans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.felix.service.command.CommandProcessor;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the shell server if the framework has a state directory. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        immediate = true,
        service = {})
public final class ShellServerComponent {
    /** The framework property with the node's state directory. */
    static final String STATE_PROPERTY = "carousel.state";

    /** The framework property that disables this server if false, for hosts with their own shell such as Karaf. */
    private static final String SERVER_PROPERTY = "carousel.shell.server";

    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final int STATUS_TIMEOUT_SECONDS = 1;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Node node;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable GroupNames groups;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable KeyNames keys;

    private final @Nullable ShellServer server;
    private final String product;
    private @Nullable ServiceRegistration<?> interpreter;

    @Activate
    public ShellServerComponent(BundleContext context, @Reference CommandProcessor processor) throws IOException {
        product = "carousel " + context.getBundle().getVersion();
        String state = context.getProperty(STATE_PROPERTY);
        if (state == null || state.isBlank() || Booleans.isOff(context.getProperty(SERVER_PROPERTY))) {
            LOG.debug(
                    "The shell server is disabled: the framework property {} is not set, or {} is false",
                    STATE_PROPERTY,
                    SERVER_PROPERTY);
            server = null;
            return;
        }
        NodeCommands commands = new NodeCommands(context);
        Completer completer = new Completer(commands, new NodeCompletions(context));
        server = new ShellServer(Path.of(state), processor, commands, completer, () -> product + "\n" + nodeName());
        interpreter = commands.register();
    }

    /** Stops listening and closes every connection. */
    @Deactivate
    void deactivate() throws IOException {
        if (interpreter != null) {
            interpreter.unregister();
        }
        if (server != null) {
            server.close();
        }
    }

    /** Supplies completions from the currently running node. */
    private final class NodeCompletions implements CompletionSource {
        private final BundleContext context;

        NodeCompletions(BundleContext context) {
            this.context = context;
        }

        @Override
        public List<String> componentNames() {
            return new ComponentCommands(new Bundles(context), Services.of(context)).names();
        }

        @Override
        public List<String> bundleNames() {
            return new OsgiFramework(context).bundleNames();
        }

        @Override
        public List<String> groupNames() {
            GroupNames current = groups;
            return current == null ? List.of() : current.groupNames();
        }

        @Override
        public List<String> keyNames(boolean statistics, String prefix) {
            KeyNames current = keys;
            return current == null ? List.of() : current.keyNames(statistics, prefix);
        }

        @Override
        public List<String> nodeIds() {
            return status().map(status -> status.nodeNames().keySet().stream()
                            .map(Integer::toUnsignedString)
                            .toList())
                    .orElse(List.of());
        }

        @Override
        public List<String> nodeNames() {
            return status().map(status -> List.copyOf(status.nodeNames().values()))
                    .orElse(List.of());
        }

        @Override
        public List<String> links() {
            return status().map(LinkSelector::allSelectors).orElse(List.of());
        }
    }

    /** Returns the node's name, or an empty string if no node responds. */
    private String nodeName() {
        return status().map(NodeStatus::nodeName).orElse("");
    }

    private Optional<NodeStatus> status() {
        Node running = node;
        try {
            return running == null ? Optional.empty() : Responses.optional(running.status(), STATUS_TIMEOUT_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
