package carousel.console.internal;

import carousel.api.log.Priority;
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
@SuppressWarnings("serial") // a whiteboard servlet is never serialized
final class ConsoleServlet extends HttpServlet {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final int MAX_BODY_BYTES = 8192;
    private static final Pattern FILE = Pattern.compile("GET /([a-z]+\\.(html|css|js|svg))");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' blob:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

    private final ClusterConsole console;
    private final Gate gate;
    private final Path archive;

    ConsoleServlet(ClusterConsole console, Gate gate) {
        this.console = console;
        this.gate = gate;
        archive = console.stateFolder().resolve("incident-of-console.zip");
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) {
        response.setHeader("Content-Security-Policy", POLICY);
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setHeader("Cache-Control", "no-store");
        try {
            try {
                gate.requireOwnSite(request);
                route(request, response);
            } catch (Refusal e) {
                response.setStatus(e.httpStatus());
                answer(response, JsonBytes.of(Map.of("error", Refusal.sentence(e))));
            }
        } catch (IOException e) {
            LOG.debug("A page has gone: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void route(HttpServletRequest request, HttpServletResponse response)
            throws IOException, InterruptedException {
        String call = request.getMethod() + " " + request.getRequestURI();
        switch (call) {
            case "POST /api/login" ->
                answer(
                        response,
                        JsonBytes.of(Map.of("token", gate.logIn(request, body(request, Gate.Credentials.class)))));
            case "POST /api/logout" -> gate.logOut(request);
            case "GET /api/user" -> answer(response, JsonBytes.of(gate.viewer(request)));
            case "GET /api/views" -> {
                BooleanSupplier lasting = gate.lasting(request);
                response.setContentType("application/x-ndjson");
                console.stream(response.getOutputStream(), lasting);
            }
            case "POST /api/details" -> {
                gate.viewer(request);
                answer(response, console.details(body(request, Integer.class)));
            }
            case "POST /api/forecast" -> {
                gate.operator(request);
                answer(response, console.forecast(body(request, Act.class)));
            }
            case "POST /api/act" -> act(gate.operator(request), body(request, Act.Confirmed.class));
            case "POST /api/incident" -> {
                String who = gate.operator(request);
                LOG.info(Priority.NOTICE, "{} collects an incident", who);
                answer(response, JsonBytes.of(console.collect(archive)));
            }
            case "GET /api/incident" -> {
                gate.operator(request);
                download(response);
            }
            case "GET /", "HEAD /" -> file("GET /index.html", response);
            default -> file(call, response);
        }
    }

    private void act(String who, Act.Confirmed confirmed) {
        LOG.info(Priority.NOTICE, "{} asks for: {}", who, confirmed.act());
        console.perform(confirmed, who);
    }

    private void download(HttpServletResponse response) throws IOException {
        if (!Files.isReadable(archive)) {
            throw new Refusal(HttpServletResponse.SC_NOT_FOUND, "No incident was collected.");
        }
        response.setContentType("application/zip");
        Files.copy(archive, response.getOutputStream());
    }

    private static void file(String call, HttpServletResponse response) throws IOException {
        Matcher name = FILE.matcher(call);
        try (InputStream content =
                name.matches() ? ConsoleServlet.class.getResourceAsStream("/page/" + name.group(1)) : null) {
            if (content == null) {
                throw new Refusal(HttpServletResponse.SC_NOT_FOUND, "There is nothing at this address.");
            }
            response.setContentType(TYPES.get(name.group(2)) + ";charset=utf-8");
            content.transferTo(response.getOutputStream());
        }
    }

    private static <T> T body(HttpServletRequest request, Class<T> type) throws IOException {
        if (!String.valueOf(request.getContentType()).startsWith("application/json")) {
            throw new Refusal(HttpServletResponse.SC_UNSUPPORTED_MEDIA_TYPE, "Expected application/json.");
        }
        byte[] json = request.getInputStream().readNBytes(MAX_BODY_BYTES + 1);
        if (json.length > MAX_BODY_BYTES) {
            throw new Refusal(
                    HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE, "Expected at most " + MAX_BODY_BYTES + " bytes.");
        }
        return JsonBytes.read(json, type);
    }

    private static void answer(HttpServletResponse response, byte[] json) throws IOException {
        response.setContentType("application/json");
        response.getOutputStream().write(json);
    }
}
