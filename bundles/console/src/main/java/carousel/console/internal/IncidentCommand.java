package carousel.console.internal;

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
            Collects flight data, log, counters and configuration (without keys) of all nodes into a zip file, with
            charts of the last changes of membership. FILE must be new; by default it is in the node's state folder.""";
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(
                    "'incident-'yyyyMMdd'T'HHmmss'Z.zip'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final ClusterConsole console;

    @Activate
    public IncidentCommand(@Reference ClusterConsole console) {
        this.console = console;
    }

    /** Runs the command. */
    @Descriptor(USAGE)
    public String incident(CommandSession session, String[] words) {
        if (words.length == 1 && words[0].matches("-h|--help")) {
            return USAGE;
        }
        if (words.length > 1 || (words.length == 1 && words[0].startsWith("-"))) {
            throw new Refusal("Expected: " + USAGE);
        }
        // The shell client passes the caller's directory when it runs as a standalone tool.
        Path folder = Path.of(Objects.toString(
                session.get("tool_directory"), console.stateFolder().toString()));
        Path place = words.length == 0 ? console.stateFolder() : folder.resolve(words[0]);
        Path file = Files.isDirectory(place) ? place.resolve(NAME.format(Instant.now())) : place;
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new Refusal(file + " exists already; name another file.");
        }
        return console.collect(file).text() + "Written to " + file;
    }
}
