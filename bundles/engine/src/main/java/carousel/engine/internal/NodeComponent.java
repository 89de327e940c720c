package carousel.engine.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceAttachments;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.config.ConfigurationReader;
import carousel.api.internal.knet.DirectLinksFactory;
import carousel.api.internal.knet.KnetFactory;
import carousel.api.internal.totem.TotemFactory;
import carousel.api.knet.ConnectivityView;
import carousel.api.loop.EventLoop;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.node.RingDatagram;
import carousel.api.process.ThreadPools;
import carousel.api.service.ClusterService;
import carousel.api.totem.FailoverStatus;
import carousel.engine.internal.process.ProcessExit;
import carousel.engine.internal.ring.MembershipTrace;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;

/**
 * Starts the node when all its required services are available, and stops it when one of them goes away. The framework
 * properties {@code carousel.conf}, {@code carousel.node} and {@code carousel.state} identify the node.
 *
 * <p>Cluster services can be added and removed at run time. The {@link Node} service is registered while the node runs.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
@Capability(namespace = "carousel.engine", attribute = "name=totem")
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>=\"carousel.api.node.Node\"",
        effective = "active")
public final class NodeComponent implements Node, ServiceReport.Source, ServiceAttachments {
    private static final Logger LOG = SubsystemLog.of("MAIN");

    private final BundleContext bundle;
    private final NodeLifecycle lifecycle;

    @Activate
    public NodeComponent(
            BundleContext bundle,
            @Reference EventLoop loop,
            @Reference KnetFactory knet,
            @Reference TotemFactory totem,
            @Reference(target = "(" + ReplaceableConfigurationReader.PROXY_PROPERTY + "=true)")
                    ConfigurationReader reader,
            @Reference ProcessEnvironment environment,
            @Reference(target = "(carousel.exit=true)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    IntConsumer exit) {
        this.bundle = bundle;
        this.lifecycle = new NodeLifecycle(
                bundle,
                new NodeRegistration(bundle, this),
                loop,
                knet,
                totem,
                reader,
                environment,
                new ProcessExit(exit));
    }

    /** Starts the node. The available cluster services are already bound, so they take part in the first ring. */
    @Activate
    void activate() {
        String file = bundle.getProperty("carousel.conf");
        if (file == null) {
            LOG.warn("The node is not started: set the framework property carousel.conf to the path of corosync.conf");
            return;
        }
        lifecycle.start(Path.of(file));
    }

    /** Leaves the ring cleanly. */
    @Deactivate
    void deactivate() {
        lifecycle.leave();
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    void bindService(ClusterService service, Map<String, Object> properties) {
        lifecycle.attach(service, properties.get(Constants.SERVICE_BUNDLEID) instanceof Long id ? id : -1);
    }

    void unbindService(ClusterService service) {
        lifecycle.detach(service);
    }

    /** Binds only the reference, so that the factory's bundle is not loaded unless the configuration selects it. */
    @Reference(
            service = DirectLinksFactory.class,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindDirectLinks(ServiceReference<DirectLinksFactory> factory) {
        lifecycle.directLinks = factory;
    }

    /** Unbinds the factory for udp and udpu links. A running node keeps the links that it has already opened. */
    void unbindDirectLinks(ServiceReference<DirectLinksFactory> factory) {
        if (factory.equals(lifecycle.directLinks)) {
            lifecycle.directLinks = null;
        }
    }

    @Override
    public CompletableFuture<NodeStatus> status() {
        return lifecycle.query(NodeEngine::status);
    }

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        return lifecycle.query(NodeEngine::problems).thenApply(ServiceReport::of);
    }

    @Override
    public CompletableFuture<List<Attachment>> attachmentsOf(long bundleId) {
        return lifecycle.attachmentsOf(bundleId);
    }

    @Override
    public CompletableFuture<ClusterConfiguration> configuration() {
        return lifecycle.query(NodeEngine::configuration);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The next stage unwraps the nested future.
    public CompletableFuture<Void> reloadLocally() {
        return lifecycle
                .query(NodeEngine::reloadLocally)
                .thenCompose(reload -> reload)
                .whenCompleteAsync(
                        (plan, failure) -> {},
                        ThreadPools.shared()) // The caller's continuations must not run on the event loop.
                .thenAccept(plan -> plan.next().warnings().forEach(LOG::warn));
    }

    @Override
    public CompletableFuture<Void> excludeMember(int nodeId) {
        return lifecycle.query(node -> {
            node.ring().totem().memberGone(nodeId);
            return null;
        });
    }

    @Override
    public void delayStartUntil(CompletionStage<?> prerequisite) {
        lifecycle.delayStartUntil(prerequisite);
    }

    @Override
    public CompletableFuture<List<RingDatagram>> membershipDatagrams() {
        return lifecycle
                .query(node -> node.ring().trace().snapshot(Instant.now()))
                .thenApplyAsync(MembershipTrace.Snapshot::describe, ThreadPools.shared());
    }

    @Override
    public CompletableFuture<Void> setLinkEnabled(int linkNumber, boolean enabled) {
        return lifecycle.query(node -> {
            node.ring().setLinkEnabled(linkNumber, enabled);
            return null;
        });
    }

    @Override
    public CompletableFuture<FailoverStatus> failoverStatus() {
        return lifecycle.query(node -> node.ring().totem().failoverStatus());
    }

    @Override
    public CompletableFuture<ConnectivityView> connectivity() {
        return lifecycle.query(node -> node.ring().connectivity().view());
    }

    @Override
    public CompletableFuture<Void> releaseQuarantine(int nodeId) {
        return lifecycle.query(node -> {
            node.ring().releaseQuarantine(nodeId, NodeNames.of(node.configuration()));
            return null;
        });
    }
}
