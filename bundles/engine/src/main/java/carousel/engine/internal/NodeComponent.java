package carousel.engine.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationReader;
import carousel.api.knet.DirectLinksFactory;
import carousel.api.knet.KnetFactory;
import carousel.api.loop.EventLoop;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.node.RingDatagram;
import carousel.api.service.ClusterService;
import carousel.api.totem.TotemFactory;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
public final class NodeComponent implements Node {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private final BundleContext bundle;
    private final NodeLife life;

    @Activate
    public NodeComponent(
            BundleContext bundle,
            @Reference EventLoop loop,
            @Reference KnetFactory knet,
            @Reference TotemFactory totem,
            @Reference(target = "(" + ReplaceableConfigurationReader.LASTING + "=true)") ConfigurationReader reader,
            @Reference ProcessEnvironment environment,
            @Reference(target = "(carousel.exit=true)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    IntConsumer exit) {
        this.bundle = bundle;
        this.life = new NodeLife(
                bundle,
                new NodeRegistration(bundle, this),
                loop,
                knet,
                totem,
                reader,
                environment,
                new ProcessEnd(exit));
    }

    /** Starts the node. The available services are already bound at this point, so the first ring includes them. */
    @Activate
    void activate() {
        String file = bundle.getProperty("carousel.conf");
        if (file == null) {
            LOG.warn("No node starts: the framework property carousel.conf names no corosync.conf");
            return;
        }
        life.start(Path.of(file));
    }

    /** Leaves the ring cleanly. */
    @Deactivate
    void deactivate() {
        life.leave();
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    void bindService(ClusterService service) {
        life.attach(service);
    }

    void unbindService(ClusterService service) {
        life.detach(service);
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL)
    void bindDirectLinks(DirectLinksFactory factory) {
        life.directLinks = factory;
    }

    /** Forgets the factory. A running node keeps the links that it already has. */
    void unbindDirectLinks(DirectLinksFactory factory) {
        if (factory.equals(life.directLinks)) {
            life.directLinks = null;
        }
    }

    @Override
    public CompletableFuture<NodeStatus> status() {
        return life.ask(ClusterNode::status);
    }

    @Override
    public CompletableFuture<ClusterConfiguration> configuration() {
        return life.ask(ClusterNode::configuration);
    }

    @Override
    public void startsWith(CompletionStage<?> part) {
        life.startsWith(part);
    }

    @Override
    public CompletableFuture<List<RingDatagram>> membershipDatagrams() {
        return life.ask(node -> node.ring().trace().snapshot(Instant.now()))
                .thenApplyAsync(MembershipTrace.Snapshot::describe);
    }

    @Override
    public CompletableFuture<Void> setLinkEnabled(int linkNumber, boolean enabled) {
        return life.ask(node -> {
            node.ring().setLinkEnabled(linkNumber, enabled);
            return null;
        });
    }
}
