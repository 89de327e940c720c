package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.node.Node;
import carousel.text.Json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** The shell command {@code carousel:on}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = OnCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=on"})
public final class OnCommand {
    private static final String USAGE = """
            on [--timeout SECONDS] [--json] [-h] all|NODE[,NODE...] 'COMMAND'

            Runs a shell command on several nodes concurrently and prints their output. Exits with 1 if it fails on any node.
            options:
              NODE               a node's name or id
              --timeout SECONDS  interrupt the command after this time, 1 to 3600, default 30
              --json             print one JSON object instead of lines
              -h                 display this help

            Examples:
              on all ring
              on node2,3 'cmapctl -g totem.token'""";

    private static final int MAX_TIMEOUT_SECONDS = 3600;
    private static final int MAX_LINE_CHARACTERS = 65_536;

    private final Administration administration;
    private final Node node;

    @Activate
    public OnCommand(@Reference Administration administration, @Reference Node node) {
        this.administration = administration;
        this.node = node;
    }

    @Descriptor(USAGE)
    public void on(@Descriptor("options") String[] commandLine) throws AdministrationException, InterruptedException {
        CommandArguments arguments = CommandArguments.parse("on", commandLine, "--timeout");
        if (arguments.help()) {
            Report.print(System.out, USAGE);
            return;
        }
        String line = line(arguments);
        Initiator initiator = administration.initiator();
        Report report = Report.of(node, arguments.json());
        String choice = arguments.operands().get(0);
        boolean isAll = choice.equals("all");
        List<GroupMember> nodes = isAll ? initiator.nodes() : report.names().choose(choice, initiator.nodes());
        Map<GroupMember, Reply> replies = initiator.run(nodes, line, timeoutSeconds(arguments));

        List<JsonObject> results = new ArrayList<>();
        replies.forEach((member, reply) -> {
            reply.text().lines().forEach(text -> report.line(member, text));
            report.error(
                    member.nodeId(),
                    reply.problem().isEmpty() && !reply.isDone() ? "status " + reply.status() : reply.problem());
            results.add(report.node(member.nodeId())
                    .with("status", reply.status())
                    .with("output", reply.text())
                    .with("errors", reply.problem()));
        });
        report.object(new JsonObject().with("nodes", results).with("absent", isAll ? report.absent(nodes) : List.of()));
        report.requireDone("The command failed on ", replies);
    }

    private static String line(CommandArguments arguments) throws AdministrationException {
        if (arguments.operands().size() != 2 || arguments.operands().get(1).isBlank()) {
            throw arguments.usageError("the nodes, and one command in quotes");
        }
        String line = arguments.operands().get(1);
        if (line.length() > MAX_LINE_CHARACTERS) {
            throw arguments.usageError("a command of at most " + MAX_LINE_CHARACTERS + " characters");
        }
        return line;
    }

    private static int timeoutSeconds(CommandArguments arguments) throws AdministrationException {
        String seconds = arguments.values().getOrDefault("--timeout", "30");
        if (!seconds.matches("[1-9][0-9]{0,3}") || Integer.parseInt(seconds) > MAX_TIMEOUT_SECONDS) {
            throw arguments.usageError(
                    "a timeout of 1 to " + MAX_TIMEOUT_SECONDS + " seconds, not \"" + Report.printable(seconds) + "\"");
        }
        return Integer.parseInt(seconds);
    }
}
