package carousel.console.internal;

import carousel.api.process.ThreadPools;
import carousel.console.internal.support.Blocking;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.web.CertificateWatch;
import carousel.console.internal.web.ConsoleSettings;
import carousel.console.internal.web.Logins;
import carousel.console.internal.web.RequestAuthenticator;
import carousel.console.internal.web.ServerNames;
import carousel.console.internal.web.WebServer;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.felix.service.command.Descriptor;
import org.osgi.annotation.bundle.Requirement;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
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
    private static final String HELP = """
            Creates logins for the web console, and prints its address.

            Usage:
              console                 Print a single-use link that logs in as an operator.
              console login [NAME]    Print such a link for the operator NAME, who appears in the log.
              console url             Print only the address of the web console.
              console user NAME ROLE  Generate a password, and its line for etc/carousel.console.cfg.

            NAME may contain letters, digits and _.@-. ROLE is viewer or operator.

            Options:
              --json  Print JSON.

            Examples:
              console
              console user guest viewer""";
    private static final List<String> ROLES = List.of("viewer", "operator");

    private record Serving(WebServer server, Logins logins, ServiceRegistration<?> certificate) {}

    private final CertificateWatch certificateWatch = new CertificateWatch();
    private final ClusterConsole console;
    private final CompletableFuture<Serving> serving;

    /** Starts the web server in the background, because that reads files and may resolve names. */
    @Activate
    public WebConsole(
            BundleContext context,
            Map<String, Object> properties,
            @Reference ClusterConsole console,
            @Reference(target = "(service.pid=org.apache.felix.http)") ManagedServiceFactory servers) {
        this.console = console;
        serving = CompletableFuture.supplyAsync(
                () -> serve(context, properties, servers),
                task -> ThreadPools.startWhenPossible("carousel-console-start", task));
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
            if (names.validity() != null) {
                certificateWatch.start(names.validity(), InstantSource.system());
            }
            return new Serving(server, logins, registerCertificate(context, names));
        } catch (RuntimeException e) {
            String message = WebServer.unavailable(e);
            LOG.atLevel(level).log("{}", message);
            throw new ConsoleException(message);
        }
    }

    private static ServiceRegistration<?> registerCertificate(BundleContext context, ServerNames names) {
        Map<String, Map.Entry<Instant, Instant>> expiries = names.validity() != null
                ? Map.of("of the console", names.validity().toEntry())
                : Map.of();
        Supplier<CompletionStage<Map<String, Map.Entry<Instant, Instant>>>> source =
                () -> CompletableFuture.completedFuture(expiries);
        return context.registerService(
                Supplier.class,
                source,
                FrameworkUtil.asDictionary(Map.of(
                        "carousel.certificates", "Replace tls.keystore and restart the bundle carousel.console.")));
    }

    @Deactivate
    void deactivate() {
        Serving started = serving.exceptionally(failure -> null).join();
        certificateWatch.close();
        if (started != null) {
            started.certificate().unregister();
            console.closeStreams();
            started.server().close();
        }
    }

    /** Runs {@code carousel:console}. It needs no login, because a shell user already has full control of the node. */
    @Descriptor(HELP)
    public String console(String[] arguments) throws CommandFailure {
        CommandLine line = CommandLine.parse(HELP, arguments);
        if (line.isHelp()) {
            return HELP;
        }
        if (line.subcommand().equals("user")) {
            return newUser(line);
        }
        String url = started().server().url();
        if (!line.subcommand().equals("url")) {
            String name = line.operands().isEmpty() ? System.getProperty("user.name") : userName(line);
            url += "#ticket=" + started().logins().ticket(new Logins.User(name + " (shell)", true));
        }
        return line.isJson() ? Json.text(Map.of("url", url)) : url;
    }

    /** Returns the values that the shell offers for a placeholder of the help text. */
    public List<String> complete(String placeholder) {
        return placeholder.equals("ROLE") ? ROLES : List.of();
    }

    private static String newUser(CommandLine line) throws CommandFailure {
        String role = line.operands().get(1);
        if (!ROLES.contains(role)) {
            throw line.usageError("ROLE must be viewer or operator");
        }
        String password = Logins.newSecret();
        String setting = "user." + userName(line) + " = " + role + ":" + Logins.hash(password);
        record NewUser(String password, String setting) {}
        return line.isJson()
                ? Json.text(new NewUser(password, setting))
                : "Password: " + password + "\nAdd this line to " + ConsoleSettings.FILE + ":\n" + setting;
    }

    private static String userName(CommandLine line) throws CommandFailure {
        String name = line.operands().get(0);
        if (!name.matches(ConsoleSettings.USER_NAME)) {
            throw line.usageError("NAME must consist of 1 to 64 letters, digits or _.@-");
        }
        return name;
    }

    private Serving started() throws CommandFailure {
        try {
            Serving started = Blocking.result(serving, START_TIMEOUT_SECONDS, "The web server");
            started.server().requireUsable();
            return started;
        } catch (ConsoleException e) {
            throw new CommandFailure(ConsoleException.messageOf(e));
        }
    }
}
