package carousel.satellite.link;

import io.netty.util.concurrent.EventExecutor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The result of a socket's TLS handshake. Use only on the channel's thread. */
final class PeerSession {
    /** Certificate expiry is rechecked at least this often, because the wall clock can jump. */
    private static final long MAX_CHECK_INTERVAL_MILLIS = 60_000;

    private final TrustedPeers.Authentication authentication;
    private final @Nullable CertificateExpiry expiry;
    private @Nullable Future<?> check;

    PeerSession(SSLSession session) throws SSLPeerUnverifiedException {
        TrustedPeers.Authentication proof = TrustedPeers.of(session);
        if (proof == null) {
            throw new SSLPeerUnverifiedException("the peer's certificate was not checked");
        }
        authentication = proof;
        X509Certificate authority = authentication.trust().authority();
        expiry = Stream.of(
                        authentication.peerExpiry(),
                        authentication.identity().expiry(),
                        authority == null ? null : CertificateExpiry.of(authority, "in cafile"))
                .filter(Objects::nonNull)
                .min(Comparator.comparing(CertificateExpiry::notAfter))
                .orElse(null);
    }

    TrustedPeers.Authentication authentication() {
        return authentication;
    }

    @Nullable
    CertificateExpiry peerExpiry() {
        return authentication.peerExpiry();
    }

    /** Reports when a certificate of either end or the peer's authority expires. TLS checks only during the handshake. */
    void watchExpiry(EventExecutor thread, InstantSource clock, Consumer<String> onExpired) {
        if (expiry == null) {
            return;
        }
        Instant now = clock.instant();
        if (expiry.hasPassed(now)) {
            onExpired.accept(expiry.describe(now));
        } else {
            long delayMillis = Math.min(
                    MAX_CHECK_INTERVAL_MILLIS,
                    Duration.between(now, expiry.notAfter()).toMillis() + 1);
            check = thread.schedule(() -> watchExpiry(thread, clock, onExpired), delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    void stopWatching() {
        if (check != null) {
            check.cancel(false);
        }
    }
}
