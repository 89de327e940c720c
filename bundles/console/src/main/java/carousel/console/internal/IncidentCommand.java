package carousel.console.internal;

import carousel.console.internal.support.ConsoleException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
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
    private static final String USAGE = """
            incident [FILE]
            Collects the flight data, logs, counters and configuration (without secrets) of all nodes in a zip
            file, with charts of recent membership changes. FILE must not exist. By default, the file is written
            to the node's state directory.""";
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(
                    "'incident-'yyyyMMdd'T'HHmmss'Z.zip'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final ClusterConsole console;

    @Activate
    public IncidentCommand(@Reference ClusterConsole console) {
        this.console = console;
    }

    @Descriptor(USAGE)
    public String incident(CommandSession session, String[] arguments) {
        if (arguments.length == 1 && arguments[0].matches("-h|--help")) {
            return USAGE;
        }
        if (arguments.length > 1 || (arguments.length == 1 && arguments[0].startsWith("-"))) {
            throw new ConsoleException("Usage: " + USAGE);
        }
        // The shell client passes the caller's directory when it runs as a standalone tool.
        Path directory = Path.of(Objects.toString(
                session.get("tool_directory"), console.stateDirectory().toString()));
        Path target = arguments.length == 0 ? console.stateDirectory() : directory.resolve(arguments[0]);
        Path file = Files.isDirectory(target) ? target.resolve(NAME.format(Instant.now())) : target;
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new ConsoleException(file + " already exists. Choose another file name.");
        }
        return console.collect(file).text() + "Written to " + file;
    }
}
