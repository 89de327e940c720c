package carousel.satellite.link;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The result of a socket's TLS handshake. Use only on the channel's thread. */
final class PeerSession {
    /** Certificate expiry is rechecked at least this often, because the wall clock can jump. */
    private static final long MAX_CHECK_INTERVAL_MILLIS = 60_000;

    private final TrustedPeers.@Nullable Authentication authentication;
    private final @Nullable CertificateExpiry expiry;
    private final @Nullable CertificateExpiry peerExpiry;
    private @Nullable Future<?> check;

    PeerSession(SSLSession session) throws SSLPeerUnverifiedException {
        authentication = TrustedPeers.of(session);
        expiry = CertificateExpiry.first(session);
        // A certificate that is derived from a join secret never needs renewal.
        peerExpiry = isOf(TrustAnchor.Kind.AUTHORITY) ? CertificateExpiry.firstOfPeer(session) : null;
    }

    TrustedPeers.@Nullable Authentication authentication() {
        return authentication;
    }

    private boolean isOf(TrustAnchor.Kind kind) {
        return authentication != null && authentication.peer().kind() == kind;
    }

    @Nullable
    CertificateExpiry peerExpiry() {
        return peerExpiry;
    }

    /** Reports when a certificate of either end expires. TLS itself checks expiry only during the handshake. */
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
