package carousel.console.internal;

import carousel.console.internal.support.Blocking;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.web.ConsoleSettings;
import carousel.console.internal.web.Logins;
import carousel.console.internal.web.RequestAuthenticator;
import carousel.console.internal.web.ServerNames;
import carousel.console.internal.web.WebServer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.felix.service.command.Descriptor;
import org.osgi.annotation.bundle.Requirement;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ManagedServiceFactory;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the web server with the settings in {@code etc/carousel.console.cfg}. A change of the file restarts the server
 * and invalidates all sessions.
 */
@Component(
        service = WebConsole.class,
        immediate = true,
        configurationPid = ConsoleSettings.PID,
        property = {"osgi.command.scope=carousel", "osgi.command.function=console"})
@Requirement(namespace = "osgi.implementation", name = "osgi.http", version = "2.0")
public final class WebConsole {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final long START_TIMEOUT_SECONDS = 60;
    private static final String USAGE = """
            console                              prints the address of the web console
            console login [NAME]                 prints a single-use link that logs in as the operator NAME
            console user NAME viewer|operator    generates a password, and its line for etc/carousel.console.cfg""";

    private record Serving(WebServer server, Logins logins) {}

    private final ClusterConsole console;
    private final CompletableFuture<Serving> serving;

    /** Starts the web server in the background, because Jetty takes about a second to start. */
    @Activate
    public WebConsole(
            BundleContext context,
            Map<String, Object> properties,
            @Reference ClusterConsole console,
            @Reference(target = "(service.pid=org.apache.felix.http)") ManagedServiceFactory servers) {
        this.console = console;
        serving = CompletableFuture.supplyAsync(
                () -> serve(context, properties, servers),
                task -> Blocking.threads("start").newThread(task).start());
    }

    /** Starts the web server. A failure is logged and does not stop the node. */
    private Serving serve(BundleContext context, Map<String, Object> properties, ManagedServiceFactory servers) {
        Level level = Level.WARN;
        try {
            ConsoleSettings settings =
                    ConsoleSettings.of(properties, Path.of(Objects.toString(context.getProperty("carousel.etc"), "")));
            if (!settings.enabled()) {
                level = Level.INFO;
                throw new ConsoleException("http.enabled is false in " + ConsoleSettings.FILE + ".");
            }
            Logins logins = new Logins(settings.accounts(), InstantSource.system());
            ServerNames names = ServerNames.of(settings);
            WebServer server = new WebServer(
                    context,
                    servers,
                    settings,
                    names,
                    new ConsoleServlet(console, new RequestAuthenticator(settings, names, logins)));
            LOG.info("The console is at {}", server.url());
            return new Serving(server, logins);
        } catch (RuntimeException e) {
            String message = "The web console is not available on this node: " + ConsoleException.messageOf(e);
            LOG.atLevel(level).log("{}", message);
            throw new ConsoleException(message);
        }
    }

    @Deactivate
    void deactivate() {
        Serving started = serving.exceptionally(failure -> null).join();
        if (started != null) {
            console.closeStreams();
            started.server().close();
        }
    }

    /** Runs {@code carousel:console}. It needs no login, because a shell user already has full control of the node. */
    @Descriptor(USAGE)
    public String console(String[] arguments) {
        String line = String.join(" ", arguments);
        if (line.isEmpty()) {
            return started().server().url();
        }
        if (line.matches("login( " + ConsoleSettings.USER_NAME + ")?")) {
            String name = arguments.length > 1 ? arguments[1] : System.getProperty("user.name");
            return started().server().url() + "#ticket="
                    + started().logins().ticket(new Logins.User(name + " (shell)", true));
        }
        if (arguments.length == 3 && line.matches("user " + ConsoleSettings.USER_NAME + " (viewer|operator)")) {
            String password = Logins.newSecret();
            return "Password: " + password + "\nAdd this line to " + ConsoleSettings.FILE + ":\nuser." + arguments[1]
                    + " = " + arguments[2] + ":" + Logins.hash(password);
        }
        if (line.matches("-h|--help")) {
            return USAGE;
        }
        throw new ConsoleException("Invalid arguments. NAME may contain letters, digits and _.@-. Usage:\n" + USAGE);
    }

    private Serving started() {
        return Blocking.result(serving, START_TIMEOUT_SECONDS, "The web server");
    }
}
