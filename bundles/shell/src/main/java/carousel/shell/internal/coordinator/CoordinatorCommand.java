package carousel.shell.internal.coordinator;

import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
import java.util.List;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** The shell command {@code carousel:coordinator}. Loads no class of JMX until it runs. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = CoordinatorCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=coordinator"})
public final class CoordinatorCommand {
    private static final String HELP = """
            Inspects and repairs the locks and maps that bundles on this node use.

            Usage:
              coordinator [status]                      Show the state of each coordinator.
              coordinator members                       List the nodes and their roles.
              coordinator locks                         List the holders of locks and leaderships.
              coordinator release LOCK TOKEN [--force]  Take a lock from the holder with this fencing token.
              coordinator add|remove NODEID             Add or remove a voter.
              coordinator backup FILE                   Write all maps and counters to a new file.
              coordinator restore FILE [--force]        Replace all maps and counters on all nodes.
              coordinator continue [--force]            Continue with the newest state that is reachable.
              coordinator start-empty [--force]         Begin with an empty state, although an absent node may have one.
              coordinator recover [--force]             Make this node the only voter.

            The node's process reads and writes FILE. The status exits with 2 if a coordinator is unavailable.

            Options:
              --group COORDINATOR  Select the coordinator of this process group.
              --index NUMBER       Select one of several coordinators of the same group.
              --force              Confirm a subcommand that cannot be undone.
              --json               Print JSON. Fencing tokens are strings.

            Examples:
              coordinator locks
              coordinator release invoices 4677610463383519240 --force
              coordinator backup /var/backups/office.backup --group office""";

    @Descriptor(HELP)
    public void coordinator(CommandSession session, String[] arguments) throws CommandFailure {
        CommandLine line = CommandLine.parse(HELP, arguments);
        ToolOutput output = ToolOutput.ofCommand();
        if (line.isHelp()) {
            output.line(HELP);
        } else {
            new CoordinatorRequest(line, new Caller(session::get).directory().toAbsolutePath()).run(output);
        }
    }

    /** Returns the names of the groups for tab completion. */
    public List<String> complete(String placeholder) {
        return placeholder.equals("COORDINATOR")
                ? ManagedCoordinator.all().stream()
                        .map(ManagedCoordinator::group)
                        .distinct()
                        .toList()
                : List.of();
    }
}
