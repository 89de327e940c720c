package carousel.shell.internal.view;

import carousel.api.node.Node;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.shell.internal.view.WatchText.Snapshot;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.time.ZoneId;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell command {@code carousel:watch}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = WatchCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=watch"})
public final class WatchCommand {
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Node node;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Quorum quorum;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Votequorum votequorum;

    @Descriptor(Usage.WATCH)
    public void watch(CommandSession session, @Descriptor("options") String[] arguments)
            throws CommandFailure, InterruptedException {
        WatchOptions options = WatchOptions.parse(arguments);
        ToolOutput output = ToolOutput.ofCommand();
        if (options.usage()) {
            output.line(Usage.WATCH);
            return;
        }
        new StatusWatch(
                        this::take,
                        StatusWatch.Clock.SYSTEM,
                        options,
                        Screen.of(session),
                        ZoneId.systemDefault(),
                        output)
                .run();
    }

    private Snapshot take() throws CommandFailure, InterruptedException {
        return new Snapshot(
                StatusWatch.Clock.SYSTEM.now(),
                StatusWatch.Clock.SYSTEM.nanos(),
                Responses.status(node),
                QuorumView.of(quorum, votequorum));
    }
}
