package carousel.cluster.internal.command;

import carousel.api.internal.ApplicationStops;
import carousel.cluster.internal.ClusterComponent;
import carousel.cluster.internal.ManagedNode;
import carousel.cluster.internal.net.JoinToken;
import carousel.cluster.internal.status.StatusCommand;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.Revision;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
import carousel.text.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** The shell command {@code carousel:cluster}. {@link SetupProgram} has the subcommands that need no running node. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = ClusterCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=cluster"})
public final class ClusterCommand {
    private static final Set<String> MAY_WAIT_FOR_STOPS = Set.of(
            "ok-to-stop",
            "stop",
            "standby",
            "unstandby",
            "move",
            "disable",
            "enable",
            "unfreeze",
            "apply",
            "edit",
            "rollback",
            "remove");

    private final ClusterComponent component;
    private final MaintenanceCommand maintenance;
    private final StatusCommand status;

    @Activate
    public ClusterCommand(
            BundleContext bundle, @Reference ClusterComponent component, @Reference MaintenanceCommand maintenance) {
        this.component = component;
        this.maintenance = maintenance;
        status = new StatusCommand(bundle, component);
    }

    @Descriptor(ClusterSyntax.HELP)
    public void cluster(CommandSession session, String[] arguments) throws CommandFailure {
        CommandLine line = ClusterSyntax.parse(arguments);
        ToolOutput terminal = ToolOutput.ofCommand();
        Consumer<String> output = text -> terminal.line(ClusterSyntax.printable(text));
        if (line.isHelp()) {
            output.accept(ClusterSyntax.HELP);
            return;
        }
        CommandContext context = new CommandContext(line, session::get, terminal, component);
        Consumer<String> errors = text -> terminal.error(ClusterSyntax.printable(text));
        StopCommands stops = new StopCommands(line, status, maintenance, output, errors);
        // A script that reads JSON from both streams would fail on a line of progress.
        try (ApplicationStops.Progress _ = line.isJson() || !MAY_WAIT_FOR_STOPS.contains(line.subcommand())
                ? ApplicationStops.Progress.NONE
                : maintenance.showProgress(errors)) {
            switch (line.subcommand()) {
                case "init", "join", "restore" ->
                    throw new ClusterException("Run \"carousel cluster " + line.subcommand()
                            + "\" outside the node's shell, with all options after it.");
                case "status" -> status.run(line, output);
                case "ok-to-stop" -> stops.okToStop();
                case "stop" -> stops.stop();
                case "standby", "unstandby", "move", "disable", "enable", "freeze", "unfreeze" ->
                    output.accept(maintenance.run(line));
                case "token" -> token(line, output);
                case "adopt" -> adopt(line, context.caller().user(), output);
                case "history" -> new HistoryCommands(context).history();
                case "diff" -> new HistoryCommands(context).diff();
                case "backup" -> new HistoryCommands(context).backup(maintenance.modesForBackup());
                default -> new ChangeCommands(context).run(maintenance);
            }
        } catch (ClusterException e) {
            throw new CommandFailure(ClusterSyntax.printable(e.reason()));
        }
    }

    private void token(CommandLine line, Consumer<String> output) throws ClusterException, CommandFailure {
        ManagedNode node = component.node();
        if (line.has("--revoke")) {
            int count = node.tokens().remainingMillis().size();
            node.tokens().revokeAll();
            node.updateListeners();
            output.accept(
                    line.isJson()
                            ? Json.text(Map.of("revoked", count))
                            : "Revoked tokens: " + count + ". The join port of this node is closed.");
            return;
        }
        Duration lifetime = ClusterSyntax.tokenLifetime(line);
        JoinToken token = node.issueToken(lifetime);
        Revision revision = node.participant().committed();
        int localId = node.participant().nodeId();
        List<Integer> unmanaged = revision.nodeIds().stream()
                .filter(id -> revision.member(id).isEmpty())
                .toList();
        boolean replaces = line.has("--replace");
        boolean adopts = !replaces && !unmanaged.isEmpty();
        String command = token.command(adopts ? "adopt" : "join", revision, localId) + (replaces ? " --replace" : "");
        if (line.isJson()) {
            record Token(
                    String address, int port, String token, long ttlSeconds, String command, List<String> problems) {}
            output.accept(Json.text(new Token(
                    revision.node(localId).firstAddress(),
                    revision.port(),
                    token.text(),
                    lifetime.toSeconds(),
                    command,
                    node.listenerProblems())));
            return;
        }
        node.listenerProblems().forEach(problem -> output.accept("Warning: " + problem));
        output.accept("Run this command on "
                + (adopts ? "an unmanaged node (" + revision.names(unmanaged) + ")" : "the new machine")
                + ". It works once, for " + ClusterSyntax.describe(lifetime) + ":\n    " + command);
        if (adopts) {
            output.accept("If that node's machine is new or reinstalled, create the token with --replace instead.");
        }
    }

    private void adopt(CommandLine line, String user, Consumer<String> output) throws ClusterException, CommandFailure {
        List<String> operands = line.operands();
        if (operands.size() == 1) {
            throw line.usageError("adopt needs both ADDRESS and TOKEN, or neither");
        }
        boolean hasOtherMode = operands.isEmpty()
                ? component.adopt("", null, ClusterSyntax.port(line), user)
                : component.adopt(operands.get(0), JoinToken.parse(operands.get(1)), ClusterSyntax.port(line), user);
        output.accept("This node is now managed. Root on any managed node can change its corosync.conf.");
        if (!component.isEncrypted()) {
            output.accept(ClusterComponent.UNENCRYPTED_WARNING);
        }
        if (hasOtherMode) {
            output.accept("Warning: this node keeps its failure detection, but the node that created the token has"
                    + " another default. Set totem.failure_detection when all nodes are managed.");
        }
        status.show(true, false, output);
        Revision revision = component.node().participant().committed();
        if (!revision.memberIds().containsAll(revision.nodeIds())) {
            output.accept(
                    "For each unmanaged node, run \"carousel cluster token\" here, and the printed command there.");
        }
    }
}
