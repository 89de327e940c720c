package carousel.satellite.link;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * The reason why a connection failed. Only a failed check of a key or certificate counts as an authentication failure,
 * because a handshake also fails when the peer is slow or no longer needs the connection.
 *
 * @param reason a clause for log messages
 * @param isAuthentication whether one end rejected the other's key or certificate
 */
public record LinkFailure(String reason, boolean isAuthentication) {
    private static final String REMEDY =
            "; give both nodes the same join secret, or valid certificates of one authority";

    /** Netty's native transport puts the name of the failed call before the operating system's message. */
    private static final Pattern NATIVE_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

    /** Derives the reason from a connection's exception. */
    public static LinkFailure of(Throwable failure) {
        Throwable innermost = failure;
        boolean isPeerRejected = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            isPeerRejected |= cause instanceof CertificateException;
            innermost = cause;
        }
        String message = innermost.getMessage();
        String detail = message == null ? innermost.getClass().getSimpleName() : PeerText.printable(message);
        // The JDK has no exception type for certificate alerts, so check the message text.
        boolean isAboutCertificate = innermost instanceof SSLException && detail.contains("certificate");
        if (isAboutCertificate && detail.contains("fatal alert")) {
            return new LinkFailure("it rejected this node's key or certificate (" + detail + ")" + REMEDY, true);
        }
        if (isPeerRejected || isAboutCertificate) {
            return new LinkFailure(
                    "it failed to authenticate with this cluster's key or certificate: " + detail + REMEDY, true);
        }
        if (innermost instanceof NotSslRecordException) {
            return new LinkFailure("it does not use TLS", false);
        }
        if (innermost instanceof SslHandshakeTimeoutException) {
            return new LinkFailure("the TLS " + detail, false);
        }
        return new LinkFailure(
                innermost instanceof ClosedChannelException
                        ? "the connection was closed"
                        : NATIVE_CALL.matcher(detail).replaceFirst(""),
                false);
    }
}
