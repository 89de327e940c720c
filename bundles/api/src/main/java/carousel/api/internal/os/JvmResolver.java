package carousel.api.internal.os;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Resolves host names with the JVM's resolver, but avoids the outdated answers in its cache. Thread-safe.
 *
 * <p>By default, the JVM caches an address for 30 s and a failure for 10 s. These settings belong to the application,
 * so an embedded node must not change them. The cache distinguishes upper and lower case, and DNS does not (RFC 4343).
 * This class therefore cycles through spellings of a name, and reuses a spelling only after its entry has expired.
 */
public final class JvmResolver {
    /** The number of letters whose case varies. It limits the cache entries of one name to 128. */
    private static final int MAX_VARIED_LETTERS = 7;

    /** The message of getaddrinfo(3) when no name server answers. The JDK offers no other way to detect this case. */
    private static final String UNANSWERED = "Temporary failure in name resolution";

    private JvmResolver() {}

    /**
     * Returns the addresses of a host name or address literal. Blocks for as long as the system waits for a name server.
     *
     * @throws UnknownHostException if the name has no addresses or {@linkplain #isUnanswered no name server responds}
     */
    public static List<InetAddress> addresses(String name) throws UnknownHostException {
        String spelling = spelling(name, System.nanoTime(), TimeUnit.SECONDS.toNanos(cacheSeconds()));
        try {
            return List.of(InetAddress.getAllByName(spelling));
        } catch (UnknownHostException e) {
            if (spelling.equals(name) || isUnanswered(e)) {
                throw e;
            }
            return List.of(InetAddress.getAllByName(name)); // The musl C library matches /etc/hosts case-sensitively.
        }
    }

    /** Returns whether a lookup failed because no name server responded, so that the name may exist. */
    public static boolean isUnanswered(UnknownHostException failure) {
        return String.valueOf(failure.getMessage()).endsWith(UNANSWERED);
    }

    /** Returns whether the JVM is configured to cache answers forever. This class cannot avoid such a cache. */
    public static boolean cachesForever() {
        return cacheSeconds() < 0;
    }

    /** Returns the spelling to use at a given time. It is never the original, which the application may have cached. */
    static String spelling(String name, long nowNanos, long cacheNanos) {
        int letters = (int) name.chars()
                .filter(JvmResolver::isLetter)
                .limit(MAX_VARIED_LETTERS)
                .count();
        if (cacheNanos <= 0 || letters < 2 || name.indexOf(':') >= 0) {
            return name;
        }
        int spellings = (1 << letters) - 1;
        long periodNanos = cacheNanos / (spellings - 1) + 1;
        int flips = 1 + Math.floorMod(Math.floorDiv(nowNanos, periodNanos), spellings);
        char[] characters = name.toCharArray();
        for (int i = 0; flips != 0; i++) {
            if (isLetter(characters[i])) {
                characters[i] = (char) (characters[i] ^ ((flips & 1) * ('a' - 'A')));
                flips >>= 1;
            }
        }
        return new String(characters);
    }

    private static boolean isLetter(int character) {
        return (character >= 'a' && character <= 'z') || (character >= 'A' && character <= 'Z');
    }

    /** Returns how long the JVM keeps an address or a failure, or -1 if it keeps one of them forever. */
    private static int cacheSeconds() {
        int found = setting("ttl", 30);
        int failed = setting("negative.ttl", 0);
        return found < 0 || failed < 0 ? -1 : Math.max(found, failed);
    }

    private static int setting(String name, int defaultSeconds) {
        String value = Security.getProperty("networkaddress.cache." + name);
        if (value == null) {
            return Integer.getInteger("sun.net.inetaddr." + name, defaultSeconds);
        }
        try {
            return Integer.parseInt(value.strip());
        } catch (NumberFormatException e) {
            return defaultSeconds;
        }
    }
}
