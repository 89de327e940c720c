package carousel.console.internal.web;

import carousel.console.internal.support.ConsoleException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whom a request comes from. A session is a token that the page puts into a header, and no cookie: a browser would add that to requests of other sites, and
 * hand it to every other port of the same host, where any local user may listen.
 */
public final class RequestAuthenticator {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final String BEARER = "Bearer ";
    private static final Logins.User ANONYMOUS = new Logins.User("", false);

    /** A ticket, or a name and a password. */
    public record Credentials(
            @Nullable String ticket,
            @Nullable String name,
            @Nullable String password) {}

    private final ConsoleSettings settings;
    private final ServerNames names;
    private final Logins logins;
    private final InstantSource clock;
    private final AtomicLong warnedSecond = new AtomicLong();

    public RequestAuthenticator(ConsoleSettings settings, ServerNames names, Logins logins, InstantSource clock) {
        this.settings = settings;
        this.names = names;
        this.logins = logins;
        this.clock = clock;
    }

    /** Another site can have its own name resolve to the console's address. */
    public void requireSameOrigin(HttpServletRequest request) {
        String host = String.valueOf(request.getHeader("Host"));
        if (!names.allows(host)) {
            throw new ConsoleException(
                    HttpServletResponse.SC_FORBIDDEN,
                    names.hasTls()
                            ? "This host name is not in the certificate. Use one that is, or an IP address."
                            : "Without TLS the console is called localhost, or by its loopback address.");
        }
        String origin = request.getHeader("Origin");
        String site = request.getHeader("Sec-Fetch-Site");
        boolean isCrossSite = site != null
                && site.endsWith("-site")
                && request.getRequestURI().startsWith("/api/");
        if (isCrossSite || (origin != null && !origin.equalsIgnoreCase(request.getScheme() + "://" + host))) {
            throw new ConsoleException(HttpServletResponse.SC_FORBIDDEN, "Requests of other sites are refused.");
        }
    }

    /** Answers the session's token. */
    public String logIn(HttpServletRequest request, Credentials credentials) {
        Optional<Logins.User> user = credentials.ticket() != null
                ? logins.byTicket(credentials.ticket())
                : logins.byPassword(
                        Objects.toString(credentials.name(), "").strip(),
                        Objects.toString(credentials.password(), "").strip());
        if (user.isEmpty()) {
            warn("A login from " + request.getRemoteAddr() + " is refused");
            throw new ConsoleException(
                    HttpServletResponse.SC_UNAUTHORIZED,
                    credentials.ticket() != null
                            ? "This link was used already, or is too old."
                            : "The name or the password is wrong.");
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

    /** Whether the viewer of a request may still look. */
    public BooleanSupplier sessionCheck(HttpServletRequest request) {
        return requireViewer(request).equals(ANONYMOUS) ? () -> true : logins.sessionCheck(token(request));
    }

    /** Answers who it is and from where, for the log. */
    public String requireOperator(HttpServletRequest request) {
        Logins.User user = requireViewer(request);
        if (!user.operator()) {
            warn(describe(user, request) + " is no operator: " + request.getRequestURI() + " is refused");
            throw new ConsoleException(
                    HttpServletResponse.SC_FORBIDDEN, "You may only look. This needs the login of an operator.");
        }
        return describe(user, request);
    }

    private static String describe(Logins.User user, HttpServletRequest request) {
        return (user.equals(ANONYMOUS) ? "somebody" : user.name()) + " from " + request.getRemoteAddr();
    }

    private static String token(HttpServletRequest request) {
        String header = request.getHeader("Authorization");
        return header != null && header.startsWith(BEARER) ? header.substring(BEARER.length()) : "";
    }

    /** Once a second at most, or strangers could push everything else out of the log. */
    private void warn(String line) {
        long second = clock.instant().getEpochSecond();
        if (warnedSecond.getAndSet(second) != second) {
            LOG.warn("{}", line);
        }
    }
}
