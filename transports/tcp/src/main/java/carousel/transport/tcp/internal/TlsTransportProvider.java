package carousel.transport.tcp.internal;

import carousel.api.crypto.ClusterSecret;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.SubsystemLog;
import carousel.api.loop.EventLoop;
import carousel.api.process.ThreadPools;
import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.tls.ClusterTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;

/** The transport {@code tls}: the {@code tcp} transport inside TLS 1.3, authenticated with the cluster key. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, immediate = true)
@Capability(namespace = TransportProvider.NAMESPACE, attribute = "name=tls")
public final class TlsTransportProvider implements TransportProvider {
    /** The overhead of a TLS record: its header, content type and authentication tag. */
    private static final int RECORD_BYTES = 22;

    private static final Logger LOG = SubsystemLog.of("KNET");
    private static final String PURPOSE = "carousel link";

    private final OpenEndpoints endpoints = new OpenEndpoints(this::newSecurity);
    private final @Nullable LinkKeys initialKeys;

    /** A warmed-up TLS instance from which endpoints derive their own. Null until a link needs TLS. */
    private @Nullable CompletableFuture<ClusterTls> template;

    /** Creates the transport. Its endpoints get their keys from the link manager. */
    public TlsTransportProvider() {
        initialKeys = null;
    }

    /** Creates a transport with an initial key, for use without a node. Blocks until TLS is initialized. */
    TlsTransportProvider(byte[] key) {
        initialKeys = LinkKeys.of(ClusterSecret.of(key));
        template = CompletableFuture.completedFuture(initializeTls());
    }

    @Override
    public String name() {
        return "tls";
    }

    @Override
    public int overheadBytes() {
        return TcpTransportProvider.OVERHEAD_BYTES + RECORD_BYTES;
    }

    @Override
    public TransportEndpoint open(
            EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
            throws IOException {
        return endpoints.open(loop, local, settings, listener);
    }

    private synchronized ConnectionSecurity newSecurity() {
        if (template == null) {
            template = CompletableFuture.supplyAsync(
                    TlsTransportProvider::initializeTls, task -> ThreadPools.startWhenPossible("carousel-tls", task));
        }
        ClusterTlsContext security = new ClusterTlsContext(template);
        if (initialKeys != null) {
            security.useKeys(initialKeys);
        }
        return security;
    }

    /** Loads the JDK's TLS, which reads files and is too slow for the event loop. The key given here is never used. */
    private static ClusterTls initializeTls() {
        try {
            return new ClusterTls(new byte[CryptoSettings.MIN_KEY_BYTES], PURPOSE, PURPOSE);
        } catch (GeneralSecurityException | RuntimeException e) {
            LOG.error("transport: Links over tls cannot work with this JDK: {}", e.getMessage());
            throw new CompletionException(e);
        }
    }

    @Deactivate
    void deactivate() {
        endpoints.close();
    }
}
