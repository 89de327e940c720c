package carousel.satellite.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.InterfaceConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.service.AbstractClusterService;
import carousel.api.internal.service.LocalService;
import carousel.api.service.ClusterService;
import carousel.api.service.ServiceContext;
import carousel.loop.NettyEventLoop;
import carousel.satellite.link.CertificateExpiry;
import carousel.satellite.link.LinkCredentials;
import carousel.satellite.link.LinkSecurity;
import carousel.satellite.link.LinkSockets;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/**
 * Runs the {@link ParentAcceptor} while the node is running, on the address and port of the node's first link. Each
 * reload passes it the current key or certificates. Use it on the event loop only.
 */
@Component(
        name = "carousel.satellite.internal.Door",
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {ClusterService.class, Supplier.class, ServiceReport.Source.class},
        property = "carousel.certificates=Replace it, and reload the configuration.",
        immediate = true)
public final class ParentAcceptorService extends AbstractClusterService
        implements LocalService,
                ServiceReport.Source,
                Supplier<CompletionStage<Map<String, Map.Entry<Instant, Instant>>>> {
    /** Reuses cmap's service id, which is free: a satellite does not run cmap, and third parties cannot use it. */
    private static final int SERVICE_ID = 0;

    private final NettyEventLoop loop;
    private final ParentLink parent;
    private final String release;

    private volatile @Nullable LinkCredentials credentials;
    private @Nullable ParentAcceptor acceptor;
    private volatile Map<String, Map.Entry<Instant, Instant>> expiries = Map.of();

    @Activate
    public ParentAcceptorService(
            BundleContext context, @Reference NettyEventLoop loop, @Reference SatelliteRingFactory satellite) {
        super(SERVICE_ID, "satellite", "carousel satellite listener");
        release = context.getBundle().getVersion().toString();
        this.loop = loop;
        this.parent = satellite.parent();
    }

    @Override
    public void attach(ServiceContext node) {
        ClusterConfiguration configuration = node.control().configuration();
        credentials = new LinkCredentials(loop, LinkSecurity.Role.SATELLITE, security -> use(security, configuration));
        credentials.load(configuration);
    }

    @Override
    public void configurationReread(ReloadPlan change) {
        if (credentials != null) {
            credentials.load(change.next());
        }
    }

    @Override
    public void detach() {
        if (credentials != null) {
            credentials.close();
        }
        if (acceptor != null) {
            acceptor.close();
        }
        credentials = null;
        acceptor = null;
    }

    /** Returns when this satellite's certificates expire. Thread-safe. */
    @Override
    public CompletionStage<Map<String, Map.Entry<Instant, Instant>>> get() {
        return CompletableFuture.completedFuture(expiries);
    }

    /** Returns the warnings about this satellite's credentials. Thread-safe. */
    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        LinkCredentials present = credentials;
        return CompletableFuture.completedFuture(ServiceReport.of(present == null ? List.of() : present.problems()));
    }

    private void use(LinkSecurity security, ClusterConfiguration configuration) {
        expiries = security.expiries().stream()
                .collect(Collectors.toMap(
                        CertificateExpiry::certificate,
                        expiry -> expiry.validity().toEntry(),
                        BinaryOperator.minBy(Map.Entry.comparingByValue())));
        if (acceptor != null) {
            acceptor.replaceSecurity(security);
            return;
        }
        int link = configuration.local().addresses().firstKey();
        InterfaceConfiguration settings = configuration.interfaces().get(link);
        int port = settings == null ? LinkSockets.PORT : settings.port();
        InetSocketAddress address = isNamed(configuration, link)
                ? new InetSocketAddress(port)
                : new InetSocketAddress(configuration.local().addresses().get(link), port);
        NodeConfiguration local = configuration.local();
        acceptor = new ParentAcceptor(
                loop,
                parent,
                new ParentAcceptor.Identity(configuration.clusterName(), local.nodeId(), local.name(), release));
        acceptor.open(loop, address, security);
    }

    /**
     * Returns whether a link's address is a host name. The satellite then listens on all addresses, because the name can
     * get another address, and Debian maps a machine's own name to 127.0.1.1.
     */
    private static boolean isNamed(ClusterConfiguration configuration, int link) {
        String host = configuration
                .keys()
                .getOrDefault(
                        "nodelist.node." + configuration.localPosition() + ".ring" + link + "_addr",
                        configuration.local().hostNames().get(link));
        return host != null
                && !host.equalsIgnoreCase("localhost")
                && !NetUtil.isValidIpV4Address(host)
                && !NetUtil.isValidIpV6Address(host);
    }
}
