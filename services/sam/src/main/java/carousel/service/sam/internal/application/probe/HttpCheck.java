package carousel.service.sam.internal.application.probe;

import carousel.common.process.Shortages;
import carousel.text.net.UrlCredentials;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Runs the health check of a URL. Results never quote an exception or the server, as either can repeat a secret. */
public final class HttpCheck {
    private HttpCheck() {}

    /**
     * Sends one request and blocks for its status. Redirects are not followed, so only the URL's host gets the
     * credentials.
     *
     * @return why the check failed, or an empty string if it passed
     * @throws IOException if this host lacks the resources for a connection
     */
    public static String run(URI url, int timeoutMillis) throws IOException {
        try {
            int status = status(url, timeoutMillis);
            return switch (status / 100) {
                case 0 -> "the response is not HTTP";
                case 2 -> "";
                case 3 -> "HTTP status " + status + ", and redirects are not followed";
                default -> "HTTP status " + status;
            };
        } catch (IOException e) {
            Optional<String> shortage = Shortages.in(e);
            if (shortage.isPresent()) {
                throw new IOException(shortage.get());
            }
            return describe(e, timeoutMillis);
        }
    }

    private static int status(URI url, int timeoutMillis) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) UrlCredentials.strip(url).toURL().openConnection();
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        connection.setInstanceFollowRedirects(false);
        UrlCredentials.authorization(url).ifPresent(value -> connection.setRequestProperty("Authorization", value));
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private static String describe(IOException failure, int timeoutMillis) {
        if (isCausedBy(failure, SocketTimeoutException.class)) {
            return "timeout after " + timeoutMillis + " ms";
        }
        if (isCausedBy(failure, CertificateException.class)) {
            return "the TLS certificate is not trusted, has expired or does not name the host";
        }
        if (failure instanceof SSLException) {
            return "the TLS connection failed";
        }
        if (failure instanceof UnknownHostException) {
            return "the host name cannot be resolved";
        }
        if (failure instanceof NoRouteToHostException
                || String.valueOf(failure.getMessage()).contains("unreachable")) {
            return "no route to the host";
        }
        if (failure instanceof ConnectException) {
            return "connection refused";
        }
        return failure instanceof SocketException
                ? "the connection was closed without a response"
                : "no valid HTTP response (" + failure.getClass().getSimpleName() + ")";
    }

    private static boolean isCausedBy(Throwable failure, Class<? extends Exception> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }
}
