package carousel.service.sam.internal.host;

import carousel.common.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the processes that {@code su} has moved to a login session. A shutdown stops the sessions without waiting for
 * the node, and {@code su} kills its child 2 s after that signal.
 *
 * <p>The sessions are therefore ordered against a unit whose stop runs {@code sessions.pl}. That unit has no other
 * ordering, so it cannot be part of a cycle. The node's own unit could be, and would delay the end of all sessions.
 */
final class LoginSessions {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final String UNIT = "carousel-sessions.service";
    private static final Path UNITS = Path.of("/run/systemd/system");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private LoginSessions() {}

    /** Makes a shutdown run the script before it stops any login session. Blocks, and only logs a failure. */
    static void leaveBeforeShutdown(Path script) {
        try {
            Path dropIns = Files.createDirectories(UNITS.resolve("session-.scope.d"));
            write(dropIns.resolve("carousel.conf"), "[Unit]\nBefore=" + UNIT + "\n");
            write(UNITS.resolve(UNIT), """
                    [Unit]
                    Description=Carousel: protection of applications in login sessions
                    DefaultDependencies=no
                    IgnoreOnIsolate=yes
                    Conflicts=shutdown.target
                    Before=shutdown.target
                    PartOf=%s

                    [Service]
                    Type=oneshot
                    RemainAfterExit=yes
                    ExecStop=-:/usr/bin/env perl "%s"
                    TimeoutStopSec=20
                    """.formatted(Systemd.NODE_UNIT, escaped(script)));
            // Loading a new unit also makes systemd notice the new directory of drop-ins, so no reload is needed.
            Program.Result result = Systemd.request(List.of("systemctl", "start", "--no-block", UNIT), TIMEOUT);
            if (!result.succeeded()) {
                throw new IOException(Programs.failure(result));
            }
        } catch (IOException e) {
            LOG.warn(
                    "Cannot start {} ({}), so a shutdown can kill an application that uses su. Correct the cause, and"
                            + " restart the node.",
                    UNIT,
                    e.toString());
        }
    }

    /** Leaves an equal file unchanged, because systemd would otherwise ask for a reload. */
    private static void write(Path file, String content) throws IOException {
        if (!Files.exists(file) || !Files.readString(file).equals(content)) {
            Files.writeString(file, content);
        }
    }

    private static String escaped(Path path) {
        return path.toString().replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%");
    }
}
