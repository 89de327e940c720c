package carousel.cluster.internal.command;

import carousel.cluster.internal.ClusterComponent;
import carousel.cluster.internal.ClusterStatus;
import carousel.cluster.internal.ManagedNode;
import carousel.cluster.internal.net.JoinToken;
import carousel.cluster.internal.protocol.ChangeCoordinator;
import carousel.cluster.internal.protocol.ChangeOptions;
import carousel.cluster.internal.protocol.Edits;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.MemberState;
import carousel.cluster.internal.store.Revision;
import carousel.text.Json.JsonObject;
import carousel.text.Printable;
import carousel.text.command.CallerDirectory;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The shell command {@code carousel:cluster}. {@link SetupProgram} has the subcommands that need no running node. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = ClusterCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=cluster"})
public final class ClusterCommand {
    private static final Logger LOG = LoggerFactory.getLogger("CFG");
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(60);

    private final ClusterComponent component;

    @Activate
    public ClusterCommand(@Reference ClusterComponent component) {
        this.component = component;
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
        try {
            switch (line.subcommand()) {
                case "init", "join" ->
                    throw new ClusterException("Run \"carousel cluster " + line.subcommand()
                            + "\" outside the node's shell, with all options after it.");
                case "status" -> status(line.has("--wait"), line.isJson(), output);
                case "token" -> token(line, output);
                case "adopt" -> adopt(line, output);
                default -> change(line, CallerDirectory.of(session::get), output);
            }
        } catch (ClusterException e) {
            throw new CommandFailure(ClusterSyntax.printable(e.reason()));
        }
    }

    private void change(CommandLine line, Path directory, Consumer<String> output)
            throws ClusterException, CommandFailure {
        ManagedNode node = component.node();
        MemberState.Local local = node.participant().state().local();
        List<String> operands = line.operands();
        ChangeOptions options = new ChangeOptions(line.has("--dry-run"), line.has("--force"), line.has("--overwrite"));
        ChangeCoordinator.Edit edit = switch (line.subcommand()) {
            case "remove" -> base -> Edits.remove(base, operands, local.nodeId());
            case "add-link" -> base -> Edits.addLink(base, operands);
            case "remove-link" -> {
                int link = (int) line.parseNumber("NUMBER", operands.get(0), 0, ListedNode.MAX_LINKS - 1);
                yield base -> Edits.removeLink(base, link);
            }
            case "rotate-key" ->
                base -> Edits.rotateKey(base, Bytes.random(new SecureRandom(), Revision.KEY_BYTES), options.isForced());
            default -> {
                ConfigText text = component.store().readText(directory.resolve(operands.get(0)));
                yield base -> Edits.apply(base, text, local.keyFile());
            }
        };
        if (!options.isDryRun()) {
            LOG.info(
                    "Running \"cluster {}\"",
                    Printable.of((line.subcommand() + " " + String.join(" ", operands)).strip()));
        }
        node.change(edit, options, output);
    }

    private void status(boolean waits, boolean isJson, Consumer<String> output) throws ClusterException {
        if (!component.isManaged() && !waits) {
            output.accept(isJson ? new JsonObject().with("managed", false).text() : ClusterComponent.NOT_MANAGED);
            return;
        }
        ManagedNode node = component.node();
        ClusterStatus status = waits ? node.awaitSettled(WAIT_TIMEOUT) : node.status();
        output.accept(isJson ? status.json() : status.text());
        if (waits && !status.isSettled()) {
            throw new ClusterException("Not all running nodes were current and in the ring within "
                    + WAIT_TIMEOUT.toSeconds() + " s. They keep trying.");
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
                            ? new JsonObject().with("revoked", count).text()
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
        String command = token.command(unmanaged.isEmpty() ? "join" : "adopt", revision, localId);
        if (line.isJson()) {
            output.accept(new JsonObject()
                    .with("address", revision.node(localId).firstAddress())
                    .with("port", revision.port())
                    .with("token", token.text())
                    .with("ttl_seconds", lifetime.toSeconds())
                    .with("command", command)
                    .with("problems", node.listenerProblems())
                    .text());
            return;
        }
        node.listenerProblems().forEach(problem -> output.accept("Warning: " + problem));
        output.accept("Run this command on "
                + (unmanaged.isEmpty() ? "the new machine" : "an unmanaged node (" + revision.names(unmanaged) + ")")
                + ". It works once, for " + ClusterSyntax.describe(lifetime) + ":\n    " + command);
    }

    private void adopt(CommandLine line, Consumer<String> output) throws ClusterException, CommandFailure {
        List<String> operands = line.operands();
        if (operands.size() == 1) {
            throw line.usageError("adopt needs both ADDRESS and TOKEN, or neither");
        }
        if (operands.isEmpty()) {
            component.adopt("", null, ClusterSyntax.port(line));
        } else {
            component.adopt(operands.get(0), JoinToken.parse(operands.get(1)), ClusterSyntax.port(line));
        }
        output.accept("This node is now managed. Root on any managed node can change its corosync.conf.");
        status(true, false, output);
        Revision revision = component.node().participant().committed();
        if (!revision.memberIds().containsAll(revision.nodeIds())) {
            output.accept(
                    "For each unmanaged node, run \"carousel cluster token\" here, and the printed command there.");
        }
    }
}
