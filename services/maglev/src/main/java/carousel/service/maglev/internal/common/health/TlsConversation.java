package carousel.service.maglev.internal.common.health;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Runs another conversation inside TLS. */
final class TlsConversation extends Conversation {
    /** More than the largest TLS record. */
    private static final int RECORD_BYTES = 40_000;

    private static @Nullable SSLContext unverified;

    private final SSLEngine engine;
    private final Conversation inner;
    private final ByteBuffer request;

    /** The received bytes that do not form a whole record yet. */
    private ByteBuffer encrypted = ByteBuffer.allocate(0);

    TlsConversation(Check check, InetAddress backend, Conversation inner) throws IOException {
        this.inner = inner;
        request = ByteBuffer.wrap(inner.start());
        String host = check.content().host();
        String name = host.isEmpty() ? backend.getHostAddress() : host.replaceFirst(":[0-9]+$", "");
        engine = context(check.content().verify()).createSSLEngine(name, check.port());
        engine.setUseClientMode(true);
        if (check.content().verify()) {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            engine.setSSLParameters(parameters);
        }
    }

    private static synchronized SSLContext context(boolean verify) throws IOException {
        try {
            if (verify) {
                return SSLContext.getDefault();
            }
            SSLContext context = unverified;
            if (context == null) {
                context = SSLContext.getInstance("TLS");
                context.init(null, new TrustManager[] {new AnyCertificate()}, null);
                unverified = context;
            }
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available: " + e.getMessage(), e);
        }
    }

    @Override
    byte[] start() throws IOException {
        engine.beginHandshake();
        return receive(NOTHING);
    }

    @Override
    byte[] receive(byte[] data) throws IOException {
        encrypted = ByteBuffer.allocate(encrypted.remaining() + data.length)
                .put(encrypted)
                .put(data)
                .flip();
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ByteBuffer buffer = ByteBuffer.allocate(RECORD_BYTES);
        try {
            boolean hasAdvanced = true;
            while (hasAdvanced && result() == null) {
                hasAdvanced = advance(buffer.clear(), output);
            }
        } catch (SSLException e) {
            throw new IOException("TLS failed: " + e.getMessage(), e);
        }
        return output.toByteArray();
    }

    /** Takes the engine's next step. Returns false if it needs more bytes from the server. */
    private boolean advance(ByteBuffer buffer, ByteArrayOutputStream output) throws IOException {
        HandshakeStatus status = engine.getHandshakeStatus();
        if (status == HandshakeStatus.NEED_TASK) {
            Runnable task = engine.getDelegatedTask();
            if (task != null) {
                task.run();
            }
            return task != null;
        }
        boolean isSending = status == HandshakeStatus.NEED_WRAP
                || (status == HandshakeStatus.NOT_HANDSHAKING && request.hasRemaining());
        SSLEngineResult step = isSending ? engine.wrap(request, buffer) : engine.unwrap(encrypted, buffer);
        if (isSending) {
            output.writeBytes(written(buffer));
        } else if (buffer.position() > 0) {
            inner.receive(written(buffer));
            conclude(inner.result());
        }
        if (step.getStatus() == SSLEngineResult.Status.CLOSED) {
            closed();
        }
        return step.bytesConsumed() > 0 || step.bytesProduced() > 0 || engine.getHandshakeStatus() != status;
    }

    @Override
    String missing() {
        return request.hasRemaining() ? "no TLS handshake" : inner.missing();
    }

    /** Accepts any certificate. A check sends no secret, and backends often have certificates of a private CA. */
    private static final class AnyCertificate extends X509ExtendedTrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
