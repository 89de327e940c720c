package carousel.transport.tcp.internal;

import carousel.api.crypto.ClusterSecret;
import carousel.api.internal.SubsystemLog;
import carousel.api.transport.LinkKeys;
import carousel.tls.ClusterTls;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** TLS with the cluster key, for the connections of one endpoint. Used only on the event loop; never blocks. */
final class ClusterTlsContext implements ConnectionSecurity {
    private static final Logger LOG = SubsystemLog.of("KNET");

    private final CompletableFuture<ClusterTls> template;
    private LinkKeys keys = LinkKeys.NONE;
    private String loggedProblem = "";

    /** The TLS instance for the current keys, or null until a connection needs it. */
    private @Nullable ClusterTls tls;

    /** @param template a warmed-up TLS instance with a dummy key, from which those with real keys are derived */
    ClusterTlsContext(CompletableFuture<ClusterTls> template) {
        this.template = template;
    }

    @Override
    public void useKeys(LinkKeys newKeys) {
        if (keys.own().isPresent() && !keys.own().equals(newKeys.own())) {
            LOG.info("transport: Links over tls use a new key; connections with the old key are replaced");
        }
        keys = newKeys;
        tls = null;
        String problem = newKeys.own().problem();
        if (!problem.isEmpty() && !problem.equals(loggedProblem)) {
            LOG.error(
                    "transport: Links over tls stay down until the cluster key is available: {}"
                            + " After fixing this, run corosync-cfgtool -R.",
                    problem);
        }
        loggedProblem = problem;
    }

    @Override
    public LinkKeys keys() {
        return keys;
    }

    @Override
    public SslHandler newHandler(boolean isClient) throws IOException {
        return tls().newHandler(isClient);
    }

    @Override
    public boolean trustsPeer(SslHandler handler) {
        try {
            return tls().trustsPeer(handler);
        } catch (IOException e) {
            return false; // without a key, no peer is trusted
        }
    }

    private ClusterTls tls() throws IOException {
        ClusterTls current = tls;
        if (current == null) {
            byte[] own = keys.own().bytes();
            List<byte[]> accepted = new ArrayList<>();
            for (ClusterSecret key : keys.accepted()) {
                accepted.add(key.bytes());
            }
            current = readyTemplate().withKeys(own, accepted);
            tls = current;
        }
        return current;
    }

    private ClusterTls readyTemplate() throws IOException {
        if (!template.isDone()) {
            throw new IOException("TLS is still being initialized");
        }
        try {
            return template.join();
        } catch (CompletionException e) {
            throw new IOException("TLS is not available: " + e.getCause(), e);
        }
    }
}
