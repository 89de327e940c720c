package carousel.metrics.internal;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Serves the HTTP pages other than the metrics: the readiness check and the index of endpoints. */
final class NodePages implements HttpHandler {
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;
    private static final String ENDPOINTS = """
            /metrics     metrics for Prometheus
            /-/ready     200 when the node is in a ring, synchronised and quorate, else 503 with the reason
            /-/healthy   200 as long as this server runs
            """;

    private final ReadinessCheck readiness;

    NodePages(ReadinessCheck readiness) {
        this.readiness = readiness;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            switch (exchange.getRequestURI().getPath()) {
                case "/" -> respond(exchange, OK, ENDPOINTS);
                case "/-/ready" -> {
                    String reason = readiness.reasonNotReady();
                    respond(exchange, reason == null ? OK : UNAVAILABLE, (reason == null ? "ready" : reason) + "\n");
                }
                default -> respond(exchange, NOT_FOUND, "Page not found. The available pages are:\n" + ENDPOINTS);
            }
        }
    }

    static void respond(HttpExchange exchange, int status, String text) throws IOException {
        respond(exchange, status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    static void respond(HttpExchange exchange, int status, String contentType, byte[] body) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", contentType);
        boolean isHeadRequest = "HEAD".equals(exchange.getRequestMethod());
        exchange.sendResponseHeaders(status, isHeadRequest ? -1 : body.length);
        if (!isHeadRequest) {
            exchange.getResponseBody().write(body);
        }
    }
}
