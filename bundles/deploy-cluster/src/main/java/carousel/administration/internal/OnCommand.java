package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.node.Node;
import carousel.common.group.PeerReply;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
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
            Runs a shell command on several nodes concurrently, and prints their output.

            Usage:
              on [OPTIONS] all|NODE[,NODE...] 'COMMAND'

            NODE is a name or an id. Exits with 1 if the command fails on any node, or if "all" skips a node.

            Options:
              --timeout SECONDS  Interrupt the command after this time, 1 to 3600 (default: 30).
              --json             Print JSON.

            Examples:
              on all ring
              on node2,3 'log:display | grep -i token'""";

    private static final int MAX_TIMEOUT_SECONDS = 3600;
    private static final int MAX_LINE_CHARACTERS = 65_536;

    private record ResultJson(long nodeId, String name, int status, String output, String errors) {}

    private record ResultsJson(List<ResultJson> nodes, List<ReplyPrinter.AbsentJson> absent) {}

    private final Administration administration;
    private final Node node;

    @Activate
    public OnCommand(@Reference Administration administration, @Reference Node node) {
        this.administration = administration;
        this.node = node;
    }

    @Descriptor(USAGE)
    public void on(@Descriptor("options") String[] commandLine)
            throws CommandFailure, AdministrationException, InterruptedException {
        CommandLine arguments = CommandLine.parse(USAGE, commandLine);
        if (arguments.isHelp()) {
            ReplyPrinter.print(System.out, USAGE);
            return;
        }
        String line = line(arguments);
        int timeoutSeconds = (int) arguments.number("--timeout", 1, MAX_TIMEOUT_SECONDS, 30);
        Initiator initiator = administration.initiator();
        ReplyPrinter report = ReplyPrinter.of(node, arguments.isJson());
        String choice = arguments.operands().get(0);
        boolean isAll = choice.equals("all");
        List<GroupMember> nodes = isAll ? initiator.nodes() : report.names().choose(choice, initiator.nodes());
        Map<GroupMember, PeerReply> replies = initiator.run(nodes, line, timeoutSeconds);

        List<ResultJson> results = new ArrayList<>();
        replies.forEach((member, reply) -> {
            reply.text().lines().forEach(text -> report.line(member, text));
            report.error(
                    member.nodeId(),
                    reply.problem().isEmpty() && !reply.isDone() ? "status " + reply.status() : reply.problem());
            ReplyPrinter.NodeJson target = report.node(member.nodeId());
            results.add(new ResultJson(target.nodeId(), target.name(), reply.status(), reply.text(), reply.problem()));
        });
        report.object(new ResultsJson(results, isAll ? report.absent(nodes) : List.of()));
        report.requireDone("The command failed on ", replies);
        if (isAll) {
            report.requireAllNodes("The command was not run on ", nodes, "");
        }
    }

    private static String line(CommandLine arguments) throws CommandFailure {
        if (arguments.operands().get(1).isBlank()) {
            throw arguments.usageError("expected the nodes, and one command in quotes");
        }
        String line = arguments.operands().get(1);
        if (line.length() > MAX_LINE_CHARACTERS) {
            throw arguments.usageError("expected a command of at most " + MAX_LINE_CHARACTERS + " characters");
        }
        return line;
    }
}
