package carousel.shell.internal.view;

import carousel.api.knet.LinkStatus;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.util.List;
import java.util.Map;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell command {@code carousel:links}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = LinksCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=links"})
public final class LinksCommand {
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Node node;

    @Descriptor(Usage.LINKS)
    public String links(CommandSession session, @Descriptor("options, nodes, links") String[] arguments)
            throws CommandFailure, InterruptedException {
        CommandLine options = CommandLine.parse(Usage.LINKS, arguments);
        if (options.isHelp()) {
            return Usage.LINKS;
        }
        NodeStatus status = Responses.status(node);
        List<LinkStatus> links = LinkSelector.of(status, options.operands());
        return options.isJson()
                ? Json.text(Map.of("links", LinksText.json(status, links)))
                : LinksText.of(status, links).text(Screen.of(session).colours()) + LinksText.problems(links);
    }
}
