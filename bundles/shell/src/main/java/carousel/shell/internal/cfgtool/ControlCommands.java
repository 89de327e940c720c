package carousel.shell.internal.cfgtool;

import carousel.api.cfg.Cfg;
import carousel.api.cfg.ReloadResult;
import carousel.api.cfg.ShutdownMode;
import carousel.api.config.ConfigurationProblem;
import carousel.api.internal.ApplicationStops;
import carousel.api.internal.NodeNames;
import carousel.api.internal.config.ConfigurationReader;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.replacement.prediction.SectionCheck;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.felix.service.command.Descriptor;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The shell commands {@code carousel:reload}, {@code carousel:kill} and {@code carousel:shutdown}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = ControlCommands.class,
        property = {
            "osgi.command.scope=carousel",
            "osgi.command.function=reload",
            "osgi.command.function=kill",
            "osgi.command.function=shutdown"
        })
public final class ControlCommands {
    /** The ring drops a killed node after the token and consensus timeouts. */
    private static final int KILL_TIMEOUT_SECONDS = 120;

    private static final String TIMEOUT_MESSAGE =
            "No response within " + Responses.TIMEOUT_SECONDS + " seconds. The ring may be re-forming or congested.";

    /** It covers systemd's default of 90 s for a stop, and ends before "systemctl reload" gives up after 120 s. */
    private static final Duration RELOAD_STOP_TIMEOUT = Duration.ofSeconds(100);

    /** Longer than any stop, which the supervisor limits itself. */
    private static final Duration SHUTDOWN_STOP_TIMEOUT = Duration.ofDays(2);

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Cfg cfg;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Node node;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable ConfigurationReader reader;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable ApplicationStops stops;

    private final BundleContext context;

    @Activate
    public ControlCommands(BundleContext context) {
        this.context = context;
    }

    private Cfg cfg() throws CommandFailure {
        Cfg service = cfg;
        if (service == null) {
            throw new CommandFailure("The cfg service is not available. Start the bundle carousel.service.cfg.");
        }
        return service;
    }

    @Descriptor(Usage.RELOAD)
    public String reload(String[] arguments) throws CommandFailure, InterruptedException {
        CommandLine line = CommandLine.parse(Usage.RELOAD, arguments);
        if (line.isHelp()) {
            return Usage.RELOAD;
        }
        List<String> omissions = new ArrayList<>(checkSections());
        ApplicationStops.Watch kills = watch(ApplicationStops::watchConfiguration);
        ReloadResult result = Responses.await(
                cfg().reload(),
                Responses.RELOAD_TIMEOUT_SECONDS,
                "No response within " + Responses.RELOAD_TIMEOUT_SECONDS
                        + " seconds. The ring may be re-forming or congested.");
        if (!result.isApplied()) {
            List<String> reasons = result.problems().stream()
                    .map(ConfigurationProblem::toString)
                    .map(Printable::of)
                    .toList();
            throw new CommandFailure("Nothing was changed: " + String.join("\n", reasons));
        }
        result.notices().forEach(notice -> omissions.add(notice + ". Restart the node."));
        List<Problem> stops = awaitStops(kills, RELOAD_STOP_TIMEOUT);
        if (stops.stream().anyMatch(ApplicationStops.Watch::isUnfinished)) {
            omissions.add("Not all applications are known to have stopped. Check \"carousel cluster status\".");
        }
        if (!omissions.isEmpty()) {
            List<String> lines = new ArrayList<>(result.changes());
            lines.add("The file was reloaded, but is not fully in effect:");
            lines.addAll(omissions);
            throw new CommandFailure(Responses.withWarnings(printable(lines), stops));
        }
        return Responses.withWarnings(
                result.changes().isEmpty()
                        ? "No changes: the file matches the running configuration."
                        : printable(result.changes()),
                stops);
    }

    private List<Problem> awaitStops(ApplicationStops.Watch kills, Duration timeout) {
        try (ApplicationStops.Progress _ = Responses.showProgress(stops)) {
            return kills.await(timeout);
        }
    }

    private ApplicationStops.Watch watch(Function<ApplicationStops, ApplicationStops.Watch> open) {
        ApplicationStops service = stops;
        return service == null ? ApplicationStops.Watch.NONE : open.apply(service);
    }

    /** Fails for a mistake in this node's file. Returns the valid settings of the file that this host cannot use. */
    private List<String> checkSections() throws CommandFailure, InterruptedException {
        Node running = node;
        ConfigurationReader files = reader;
        if (running == null || files == null) {
            throw new CommandFailure("The node is starting or stopping. Try again.");
        }
        SectionCheck check = SectionCheck.run(
                context, files, Responses.await(running.configuration(), Responses.TIMEOUT_SECONDS, TIMEOUT_MESSAGE));
        if (!check.mistakes().isEmpty()) {
            throw new CommandFailure("Nothing was changed: " + printable(check.mistakes()));
        }
        return check.rejections();
    }

    private static String printable(List<String> lines) {
        return lines.stream().map(Printable::of).collect(Collectors.joining("\n"));
    }

    @Descriptor(Usage.KILL)
    public String kill(String[] arguments) throws CommandFailure, InterruptedException {
        CommandLine line = CommandLine.parseWithText(Usage.KILL, 1, arguments);
        if (line.isHelp()) {
            return Usage.KILL;
        }
        Node running = node;
        NodeNames names = running == null ? NodeNames.NONE : NodeNames.of(Responses.status(running));
        int nodeId = nodeId(line, names);
        NodeStatus before = Responses.status(running);
        List<String> reason = line.operands().subList(1, line.operands().size());
        String text = reason.isEmpty() ? "killed by administrator" : String.join(" ", reason);
        Responses.await(cfg().killNode(nodeId, text), TIMEOUT_MESSAGE);
        if (nodeId == before.nodeId()) {
            return "This node is exiting.";
        }
        // A node that restarts quickly may be a member of the next ring again.
        Responses.awaitEffect(
                Responses.running(running)::status,
                now -> !now.ring().members().contains(nodeId)
                        || !now.ring().ring().equals(before.ring().ring()),
                KILL_TIMEOUT_SECONDS,
                names.describe(nodeId) + " is still a member " + KILL_TIMEOUT_SECONDS + " s after the kill request.");
        return "Killed " + names.describe(nodeId) + ".";
    }

    /** Takes a number as an id, even if another node has that number as its name. */
    private static int nodeId(CommandLine line, NodeNames names) throws CommandFailure {
        String selector = line.operands().get(0);
        if (!selector.isEmpty() && !selector.matches("[-+]?(0[xX]\\p{XDigit}+|\\d+)")) {
            return names.byId().entrySet().stream()
                    .filter(entry -> entry.getValue().equalsIgnoreCase(selector))
                    .findFirst()
                    .orElseThrow(() -> line.usageError("there is no node named " + Printable.of(selector)))
                    .getKey();
        }
        return (int) line.parseNumber("NODE", selector, 1, 0xffff_ffffL);
    }

    @Descriptor(Usage.SHUTDOWN)
    public String shutdown(String[] arguments) throws CommandFailure, InterruptedException {
        CommandLine line = CommandLine.parse(Usage.SHUTDOWN, arguments);
        if (line.isHelp()) {
            return Usage.SHUTDOWN;
        }
        boolean force = line.has("--force");
        ApplicationStops.Watch kills = watch(ApplicationStops::watchShutdown);
        Responses.await(cfg().tryShutdown(force ? ShutdownMode.IMMEDIATE : ShutdownMode.REQUEST), TIMEOUT_MESSAGE);
        return Responses.withWarnings("The node is shutting down.", awaitStops(kills, SHUTDOWN_STOP_TIMEOUT));
    }
}
