package carousel.metrics.internal;

import carousel.common.log.LogLimiter;
import com.sun.net.httpserver.Authenticator;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpPrincipal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects against DNS rebinding, in which a web page makes its own name resolve to this server and then reads the
 * metrics through a visitor's browser.
 *
 * <p>Scrapers use aliases and proxies whose names the node cannot know. Unless {@code http.hosts} lists the names, a
 * request for an unknown name is therefore still served if it cannot have come from a browser.
 */
final class HostCheck extends Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");
    private static final Pattern IP_ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[^]]*]");
    private static final List<String> BROWSER_HEADERS =
            List.of("Accept-Language", "Origin", "Referer", "Sec-Fetch-Site");
    private static final int FORBIDDEN = 403;

    private final Set<String> names = new HashSet<>();
    private final String shortMachineName;
    private final boolean isStrict;

    // Guarded by this.
    private final LogLimiter warnings = LogLimiter.every(Duration.ofMinutes(1));

    /** @param configuredNames the host names in the setting {@code http.hosts} */
    HostCheck(String listenAddress, List<String> configuredNames) {
        isStrict = !configuredNames.isEmpty();
        String machine = machineName();
        shortMachineName = machine.replaceFirst("\\..*", "");
        names.addAll(List.of("localhost", normalize(listenAddress), machine, shortMachineName));
        configuredNames.forEach(name -> names.add(normalize(name)));
    }

    private static String machineName() {
        try {
            return normalize(Files.readString(HOST_NAME));
        } catch (IOException e) {
            return "localhost";
        }
    }

    /** Removes the port and the final dot of an absolute name. */
    private static String normalize(String host) {
        return host.strip().toLowerCase(Locale.ROOT).replaceFirst("\\.?(:\\d*)?$", "");
    }

    @Override
    public Result authenticate(HttpExchange exchange) {
        Headers headers = exchange.getRequestHeaders();
        if (allows(headers, exchange.getLocalAddress().getAddress().isLoopbackAddress())) {
            return new Success(new HttpPrincipal("anonymous", "metrics"));
        }
        warn(exchange.getRemoteAddress().getAddress().getHostAddress(), String.valueOf(headers.getFirst("Host")));
        return new Failure(FORBIDDEN);
    }

    /** @param isLoopback whether the client connected to a loopback address */
    boolean allows(Headers headers, boolean isLoopback) {
        String host = headers.getFirst("Host");
        if (host == null || names.contains("*") || isOwn(normalize(host))) {
            return true;
        }
        if (isStrict || isFromBrowser(headers)) {
            return false;
        }
        if (normalize(host).startsWith(shortMachineName + ".")) {
            return true; // A local scraper may use the machine's qualified name, which Debian maps to loopback.
        }
        // Prometheus and other Go scrapers send exactly "Accept-Encoding: gzip". Browsers never do, and scripts cannot
        // set that header.
        return !isLoopback || "gzip".equals(headers.getFirst("Accept-Encoding"));
    }

    private boolean isOwn(String name) {
        return names.contains(name) || IP_ADDRESS.matcher(name).matches();
    }

    private static boolean isFromBrowser(Headers headers) {
        return BROWSER_HEADERS.stream().anyMatch(headers::containsKey)
                || String.valueOf(headers.getFirst("User-Agent")).startsWith("Mozilla/");
    }

    private synchronized void warn(String client, String host) {
        if (warnings.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "Rejected a request from {} for the host \"{}\". If that is a name of this node, add it to"
                            + " http.hosts in etc/carousel.metrics.cfg.{}",
                    client,
                    normalize(host).replaceAll("[^\\w.-]", "?").replaceFirst("^(.{253}).*", "$1"),
                    warnings.takeSuffix());
        }
    }
}
