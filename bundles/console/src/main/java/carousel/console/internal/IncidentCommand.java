package carousel.console.internal;

import carousel.console.internal.incident.IncidentArchive;
import carousel.console.internal.support.ConsoleException;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** The shell command {@code carousel:incident}. */
@Component(
        service = IncidentCommand.class,
        configurationPolicy = ConfigurationPolicy.IGNORE,
        property = {"osgi.command.scope=carousel", "osgi.command.function=incident"})
public final class IncidentCommand {
    private static final String HELP = """
            Collects the logs and diagnostics of all nodes in a zip file.

            Usage:
              incident [FILE] [--json]  Write the archive to FILE, which must not exist.

            The archive has the flight data, logs, counters and configuration (without secrets) of all nodes,
            and charts of recent membership changes. By default, it is written to the node's state directory.

            Options:
              --json  Print the summary as JSON.

            Examples:
              incident /tmp/outage.zip""";
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(
                    "'incident-'yyyyMMdd'T'HHmmss'Z.zip'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final ClusterConsole console;

    @Activate
    public IncidentCommand(@Reference ClusterConsole console) {
        this.console = console;
    }

    @Descriptor(HELP)
    public String incident(CommandSession session, String[] arguments) throws CommandFailure {
        CommandLine line = CommandLine.parse(HELP, arguments);
        if (line.isHelp()) {
            return HELP;
        }
        Path state = console.stateDirectory();
        Path target = line.operands().isEmpty()
                ? state
                : state.resolve(new Caller(session::get).directory())
                        .resolve(line.operands().get(0));
        Path file = Files.isDirectory(target) ? target.resolve(NAME.format(Instant.now())) : target;
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailure(file + " already exists. Choose another file name.");
        }
        try {
            IncidentArchive.Summary summary = console.collect(file);
            return line.isJson() ? summary.json(file) : summary.text() + "Written to " + file;
        } catch (ConsoleException e) {
            throw new CommandFailure(ConsoleException.messageOf(e));
        }
    }
}
