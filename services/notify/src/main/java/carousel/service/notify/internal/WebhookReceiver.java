package carousel.service.notify.internal;

import carousel.api.process.ThreadPools;
import carousel.service.notify.internal.DeliveryException.Kind;
import carousel.text.json.Json;
import carousel.text.net.UrlCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Posts each event as JSON to a URL. If a secret is configured, the header {@value #SIGNATURE} authenticates the sender
 * with an HMAC-SHA256 of the body, as in GitHub's webhooks.
 */
final class WebhookReceiver implements NotificationReceiver {
    static final String SIGNATURE = "X-Hub-Signature-256";

    private static final String HMAC = "HmacSHA256";
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The connect timeout. The response timeout also covers connecting, so this one must be shorter for a failure to
     * connect to be reported as such.
     */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(9);

    private static final int REQUEST_TIMEOUT = 408;
    private static final int TOO_MANY_REQUESTS = 429;

    /** The webhook URL. Any part of it may be a secret, so it never appears in a message. */
    private final URI address;

    private final @Nullable String authorization;
    private final String secret;
    private @Nullable HttpClient client;

    /** @param secret the key that signs each request, or empty for no signature */
    WebhookReceiver(URI address, String secret) {
        this.address = UrlCredentials.strip(address);
        this.authorization = UrlCredentials.authorization(address).orElse(null);
        this.secret = secret;
    }

    @Override
    public boolean mayQueryNode() {
        return true;
    }

    @Override
    public void send(Notification notification) throws DeliveryException, InterruptedException {
        int status = post(request(notification));
        String reason = "it responded with status " + status;
        switch (status / 100) {
            case 2 -> {}
            case 3 -> throw new DeliveryException(Kind.REJECTED, reason + ", and redirects are not followed");
            case 4 ->
                throw new DeliveryException(
                        status == REQUEST_TIMEOUT || status == TOO_MANY_REQUESTS ? Kind.UNAVAILABLE : Kind.REJECTED,
                        reason);
            default -> throw new DeliveryException(Kind.FAILED, reason);
        }
    }

    private HttpRequest request(Notification notification) {
        byte[] body = Json.line(notification.fields()).getBytes(StandardCharsets.UTF_8);
        HttpRequest.Builder request = HttpRequest.newBuilder(address)
                .timeout(RESPONSE_TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        if (!secret.isEmpty()) {
            request.header(SIGNATURE, "sha256=" + signature(body));
        }
        if (authorization != null) {
            request.header("Authorization", authorization);
        }
        return request.build();
    }

    /**
     * Returns the HTTP client, and creates it on first use. Creating it is slow and would delay the bundle's start,
     * during which cluster events would be missed.
     */
    private HttpClient client() {
        if (client == null) {
            client = HttpClient.newBuilder()
                    .executor(ThreadPools.shared())
                    .connectTimeout(CONNECT_TIMEOUT)
                    .version(HttpClient.Version.HTTP_1_1)
                    .build();
        }
        return client;
    }

    /**
     * Posts a request and returns the HTTP status. The response body is not read, because reading it has no timeout and
     * could block forever.
     */
    private int post(HttpRequest request) throws DeliveryException, InterruptedException {
        try {
            HttpResponse<InputStream> response = client().send(request, HttpResponse.BodyHandlers.ofInputStream());
            response.body().close();
            return response.statusCode();
        } catch (ConnectException | HttpConnectTimeoutException e) {
            throw new DeliveryException(Kind.UNAVAILABLE, "cannot resolve its host or connect to it");
        } catch (SSLHandshakeException e) {
            throw new DeliveryException(
                    Kind.UNAVAILABLE,
                    "the TLS handshake failed; check that the JVM trusts the certificate and that it names the host");
        } catch (HttpTimeoutException e) {
            throw new DeliveryException(
                    Kind.TIMED_OUT, "it did not respond within " + RESPONSE_TIMEOUT.toSeconds() + " s");
        } catch (IOException e) {
            throw new DeliveryException(
                    Kind.FAILED, "it sent no valid response (" + e.getClass().getSimpleName() + ")");
        }
    }

    private String signature(byte[] body) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), HMAC));
            return HexFormat.of().formatHex(mac.doFinal(body));
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every JDK has " + HMAC, e);
        }
    }
}
