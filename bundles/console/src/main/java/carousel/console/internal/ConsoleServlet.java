package carousel.console.internal;

import carousel.api.internal.log.Priority;
import carousel.console.internal.action.Action;
import carousel.console.internal.action.PendingActions;
import carousel.console.internal.query.Query;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.JsonBytes;
import carousel.console.internal.web.RequestAuthenticator;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the page's static files and the endpoints under {@code /api}. */
@SuppressWarnings("serial") // this servlet is never serialized
final class ConsoleServlet extends HttpServlet {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final int MAX_BODY_BYTES = 8192;
    private static final Pattern FILE = Pattern.compile("GET /([a-z]+\\.(html|css|js|svg))");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src 'self' blob:; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    private final ClusterConsole console;
    private final RequestAuthenticator authenticator;
    private final Path archive;

    ConsoleServlet(ClusterConsole console, RequestAuthenticator authenticator) {
        this.console = console;
        this.authenticator = authenticator;
        archive = console.stateDirectory().resolve("incident-of-console.zip");
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) {
        response.setHeader("Content-Security-Policy", POLICY);
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setHeader("Cache-Control", "no-store");
        try {
            try {
                authenticator.requireSameOrigin(request);
                route(request, response);
            } catch (ConsoleException e) {
                response.setStatus(e.httpStatus());
                respond(response, JsonBytes.of(Map.of("error", ConsoleException.messageOf(e))));
            }
        } catch (IOException e) {
            LOG.debug("Lost the connection to a browser: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void route(HttpServletRequest request, HttpServletResponse response)
            throws IOException, InterruptedException {
        String call = request.getMethod() + " " + request.getRequestURI();
        switch (call) {
            case "POST /api/login" ->
                respond(
                        response,
                        JsonBytes.of(Map.of(
                                "token",
                                authenticator.logIn(request, body(request, RequestAuthenticator.Credentials.class)))));
            case "POST /api/logout" -> authenticator.logOut(request);
            case "GET /api/user" -> respond(response, JsonBytes.of(authenticator.requireViewer(request)));
            case "GET /api/views" -> {
                BooleanSupplier sessionValid = authenticator.sessionCheck(request);
                response.setContentType("application/x-ndjson");
                console.stream(response.getOutputStream(), sessionValid);
            }
            case "POST /api/details" -> {
                authenticator.requireViewer(request);
                respond(response, console.details(body(request, Integer.class)));
            }
            case "POST /api/query" -> {
                authenticator.requireViewer(request);
                Query query = body(request, Query.class);
                if (query.topic().requiresOperator()) {
                    authenticator.requireOperator(request);
                }
                respond(response, console.query(query));
            }
            case "POST /api/forecast" -> {
                authenticator.requireOperator(request);
                respond(response, console.preview(body(request, Action.class)));
            }
            case "POST /api/act" ->
                perform(authenticator.requireOperator(request), body(request, Action.Confirmed.class), response);
            case "POST /api/progress" -> {
                authenticator.requireOperator(request);
                respond(response, JsonBytes.of(console.progress(body(request, PendingActions.Progress.class))));
            }
            case "POST /api/incident" -> {
                String user = authenticator.requireOperator(request);
                LOG.info(Priority.NOTICE, "{} is collecting an incident archive", user);
                respond(response, JsonBytes.of(console.collect(archive)));
            }
            case "GET /api/incident" -> {
                authenticator.requireOperator(request);
                download(response);
            }
            case "GET /", "HEAD /" -> file("GET /index.html", response);
            default -> file(call, response);
        }
    }

    private void perform(String user, Action.Confirmed confirmed, HttpServletResponse response) throws IOException {
        LOG.info(
                Priority.NOTICE,
                "{} requested an action: {}",
                user,
                confirmed.action().describe(console.names()));
        respond(response, JsonBytes.of(console.perform(confirmed, user)));
    }

    private void download(HttpServletResponse response) throws IOException {
        if (!Files.isReadable(archive)) {
            throw new ConsoleException(HttpServletResponse.SC_NOT_FOUND, "No incident archive has been collected yet.");
        }
        response.setContentType("application/zip");
        Files.copy(archive, response.getOutputStream());
    }

    private static void file(String call, HttpServletResponse response) throws IOException {
        Matcher name = FILE.matcher(call);
        try (InputStream content =
                name.matches() ? ConsoleServlet.class.getResourceAsStream("/page/" + name.group(1)) : null) {
            if (content == null) {
                throw new ConsoleException(HttpServletResponse.SC_NOT_FOUND, "Page not found.");
            }
            response.setContentType(TYPES.get(name.group(2)) + ";charset=utf-8");
            content.transferTo(response.getOutputStream());
        }
    }

    private static <T> T body(HttpServletRequest request, Class<T> type) throws IOException {
        if (!String.valueOf(request.getContentType()).startsWith("application/json")) {
            throw new ConsoleException(
                    HttpServletResponse.SC_UNSUPPORTED_MEDIA_TYPE, "The content type must be application/json.");
        }
        byte[] json = request.getInputStream().readNBytes(MAX_BODY_BYTES + 1);
        if (json.length > MAX_BODY_BYTES) {
            throw new ConsoleException(
                    HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE,
                    "The request body exceeds the limit of " + MAX_BODY_BYTES + " bytes.");
        }
        return JsonBytes.read(json, type);
    }

    private static void respond(HttpServletResponse response, byte[] json) throws IOException {
        response.setContentType("application/json");
        response.getOutputStream().write(json);
    }
}
