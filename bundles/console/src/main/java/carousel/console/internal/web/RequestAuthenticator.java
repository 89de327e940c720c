package carousel.console.internal.web;

import carousel.common.log.LogLimiter;
import carousel.console.internal.support.ConsoleException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates and authorizes HTTP requests.
 *
 * <p>A session is a token that the page sends in a header. A cookie would be unsafe: browsers attach it to requests
 * from other sites, and send it to every port of the same host, where any local user can listen.
 */
public final class RequestAuthenticator {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final String BEARER = "Bearer ";
    private static final Logins.User ANONYMOUS = new Logins.User("", false);

    /** The login data: either a single-use ticket, or a user name and a password. */
    public record Credentials(
            @Nullable String ticket,
            @Nullable String name,
            @Nullable String password) {}

    private final ConsoleSettings settings;
    private final ServerNames names;
    private final Logins logins;
    private final LogLimiter warnings = LogLimiter.every(Duration.ofSeconds(1));

    public RequestAuthenticator(ConsoleSettings settings, ServerNames names, Logins logins) {
        this.settings = settings;
        this.names = names;
        this.logins = logins;
    }

    /** Rejects cross-site requests, and unknown host names, which may be attempts at DNS rebinding. */
    public void requireSameOrigin(HttpServletRequest request) {
        String host = String.valueOf(request.getHeader("Host"));
        if (!names.allows(host)) {
            throw new ConsoleException(
                    HttpServletResponse.SC_FORBIDDEN,
                    names.hasTls()
                            ? "This host name is not in the certificate."
                                    + " Use a name from the certificate or an IP address."
                            : "This host name is not allowed without TLS. Use localhost or configure tls.keystore.");
        }
        String origin = request.getHeader("Origin");
        String site = request.getHeader("Sec-Fetch-Site");
        boolean isCrossSite = site != null
                && site.endsWith("-site")
                && request.getRequestURI().startsWith("/api/");
        if (isCrossSite || (origin != null && !origin.equalsIgnoreCase(request.getScheme() + "://" + host))) {
            throw new ConsoleException(HttpServletResponse.SC_FORBIDDEN, "Cross-site requests are not allowed.");
        }
    }

    /** Checks the credentials, starts a session and returns its token. */
    public String logIn(HttpServletRequest request, Credentials credentials) {
        Optional<Logins.User> user = credentials.ticket() != null
                ? logins.byTicket(credentials.ticket())
                : logins.byPassword(
                        Objects.toString(credentials.name(), "").strip(),
                        Objects.toString(credentials.password(), "").strip());
        if (user.isEmpty()) {
            warn("Rejected a login from " + request.getRemoteAddr() + ": invalid credentials");
            throw new ConsoleException(
                    HttpServletResponse.SC_UNAUTHORIZED,
                    credentials.ticket() != null
                            ? "This login link has expired or was already used."
                                    + " Run \"carousel console\" for a new one."
                            : "Wrong user name or password.");
        }
        LOG.info("Login of {}", describe(user.get(), request));
        return logins.logIn(user.get());
    }

    public void logOut(HttpServletRequest request) {
        logins.logOut(token(request));
    }

    public Logins.User requireViewer(HttpServletRequest request) {
        String token = token(request);
        if (token.isEmpty() && settings.anonymous()) {
            return ANONYMOUS;
        }
        return logins.byToken(token)
                .orElseThrow(() -> new ConsoleException(HttpServletResponse.SC_UNAUTHORIZED, "Log in first."));
    }

    /** Returns a check for whether the request's session is still valid. */
    public BooleanSupplier sessionCheck(HttpServletRequest request) {
        return requireViewer(request).equals(ANONYMOUS) ? () -> true : logins.sessionCheck(token(request));
    }

    /** Requires an operator, and returns the user's name and address for the log. */
    public String requireOperator(HttpServletRequest request) {
        Logins.User user = requireViewer(request);
        if (!user.operator()) {
            warn("Denied " + request.getRequestURI() + " to " + describe(user, request) + ": not an operator");
            throw new ConsoleException(
                    HttpServletResponse.SC_FORBIDDEN, "You have read-only access. Log in as an operator to do this.");
        }
        return describe(user, request);
    }

    private static String describe(Logins.User user, HttpServletRequest request) {
        return (user.equals(ANONYMOUS) ? "anonymous user" : user.name()) + " from " + request.getRemoteAddr();
    }

    private static String token(HttpServletRequest request) {
        String header = request.getHeader("Authorization");
        return header != null && header.startsWith(BEARER) ? header.substring(BEARER.length()) : "";
    }

    /** Logs at most one warning per second, so that unauthenticated clients cannot flood the log. */
    private synchronized void warn(String line) {
        if (warnings.tryAcquire(System.nanoTime())) {
            LOG.warn("{}{}", line, warnings.takeSuffix());
        }
    }
}
