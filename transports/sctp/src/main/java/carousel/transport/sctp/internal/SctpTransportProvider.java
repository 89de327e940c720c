package carousel.transport.sctp.internal;

import carousel.api.internal.SocketMarks;
import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * The transport {@code sctp}. It is registered even if the system lacks SCTP. Each link then reports the reason, and
 * comes up once SCTP is available.
 */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, immediate = true)
@Capability(namespace = TransportProvider.NAMESPACE, attribute = "name=sctp")
public final class SctpTransportProvider implements TransportProvider {
    /** The length of the SCTP common header plus the header of a data chunk. */
    private static final int HEADER_BYTES = 28;

    private final Set<SctpEndpoint> endpoints = ConcurrentHashMap.newKeySet();

    /** Sets the DSCP and priority of sockets. Null if the bundle carousel.native is not running. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable SocketMarks marks;

    @Override
    public String name() {
        return "sctp";
    }

    @Override
    public int overheadBytes() {
        return HEADER_BYTES;
    }

    @Override
    public TransportEndpoint open(
            EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
            throws IOException {
        if (local.isUnresolved()) {
            throw new IOException("Transport sctp cannot open " + local + ": its host name has no address.");
        }
        SctpEndpoint endpoint = new SctpEndpoint(loop, listener, endpoints::remove);
        try {
            endpoint.use(new KernelSctp(loop, local, endpoint, new SocketMarker(() -> marks, settings)));
        } catch (IOException e) {
            throw new IOException(format(local) + ": " + e.getMessage(), e);
        } catch (UnsupportedOperationException e) {
            throw new IOException(format(local) + ": " + describeMissingSupport(e), e);
        } catch (NoClassDefFoundError e) {
            throw new IOException(
                    format(local) + ": this Java runtime lacks the module jdk.sctp; use a full JDK or JRE", e);
        }
        endpoints.add(endpoint);
        return endpoint;
    }

    static String describeMissingSupport(UnsupportedOperationException cause) {
        String reason = String.valueOf(cause.getMessage());
        return reason.contains("libsctp")
                ? "the library libsctp.so.1 is missing; install the package libsctp1"
                : "the kernel has no SCTP (" + reason + "); load the module sctp";
    }

    private static String format(InetSocketAddress local) {
        String host = local.getAddress().getHostAddress();
        return (local.getAddress() instanceof Inet6Address ? "[" + host + "]" : host) + ":" + local.getPort();
    }

    /** Closes the remaining endpoints, each on its own event loop. */
    @Deactivate
    void deactivate() {
        for (SctpEndpoint endpoint : endpoints) {
            endpoint.loop().tryExecute(endpoint::close);
        }
    }
}
