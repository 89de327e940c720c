package carousel.console.internal.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates viewers and operators. Passwords are generated here from 144 random bits, so they cannot be guessed or
 * recovered from their hashes. Neither a slow hash nor a lockout is needed, and an unauthenticated client could abuse
 * either for denial of service.
 */
public final class Logins {
    static final Duration TICKET_LIFETIME = Duration.ofMinutes(5);
    static final Duration SESSION_LIFETIME = Duration.ofHours(12);
    static final int MAX_GRANTS_PER_USER = 32;
    private static final int SECRET_BYTES = 18;

    record Account(boolean operator, String passwordHash) {}

    public record User(String name, boolean operator) {}

    private record Grant(User user, Instant expiry) {}

    private final Map<String, Account> accounts;
    private final InstantSource clock;
    // Both maps are keyed by the hash of the ticket or session token, so that the timing of a lookup reveals nothing
    // about these secrets.
    private final Map<String, Grant> tickets = new LinkedHashMap<>();
    private final Map<String, Grant> sessions = new LinkedHashMap<>();

    public Logins(Map<String, Account> accounts, InstantSource clock) {
        this.accounts = accounts;
        this.clock = clock;
    }

    public static String newSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    public static String hash(String secret) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    /** Issues a single-use login ticket. A reusable one would leak through the terminal and browser histories. */
    public synchronized String ticket(User user) {
        return grant(tickets, user, TICKET_LIFETIME);
    }

    synchronized Optional<User> byTicket(String ticket) {
        return valid(tickets.remove(hash(ticket)));
    }

    Optional<User> byPassword(String name, String password) {
        byte[] given = hash(password).getBytes(UTF_8);
        return Optional.ofNullable(accounts.get(name))
                .filter(account ->
                        MessageDigest.isEqual(given, account.passwordHash().getBytes(UTF_8)))
                .map(account -> new User(name, account.operator()));
    }

    /** Starts a session and returns its token. */
    synchronized String logIn(User user) {
        return grant(sessions, user, SESSION_LIFETIME);
    }

    synchronized Optional<User> byToken(String token) {
        return valid(sessions.get(hash(token)));
    }

    /** Returns a test of whether the session is still valid. It is cheap enough to run for every page update. */
    BooleanSupplier sessionCheck(String token) {
        String key = hash(token);
        return () -> {
            synchronized (this) {
                return valid(sessions.get(key)).isPresent();
            }
        };
    }

    synchronized void logOut(String token) {
        sessions.remove(hash(token));
    }

    private Optional<User> valid(@Nullable Grant grant) {
        return grant != null && clock.instant().isBefore(grant.expiry()) ? Optional.of(grant.user()) : Optional.empty();
    }

    private String grant(Map<String, Grant> grants, User user, Duration lifetime) {
        grants.values().removeIf(grant -> valid(grant).isEmpty());
        List<Grant> own = grants.values().stream()
                .filter(grant -> grant.user().equals(user))
                .toList();
        if (own.size() == MAX_GRANTS_PER_USER) {
            grants.values().remove(own.get(0));
        }
        String secret = newSecret();
        grants.put(hash(secret), new Grant(user, clock.instant().plus(lifetime)));
        return secret;
    }
}
