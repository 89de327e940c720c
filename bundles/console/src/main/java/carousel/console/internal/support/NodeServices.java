package carousel.console.internal.support;

import carousel.api.config.ClusterConfiguration;
import carousel.api.cpg.Cpg;
import carousel.api.internal.NodeSnapshot;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * The console's access to the node's services. Most can start and stop while a page is open, so they are looked up for
 * each use.
 */
public record NodeServices(BundleContext context, Node node, Cpg cpg) {
    public NodeStatus status() {
        return Blocking.result(node.status());
    }

    /** Blocks for a snapshot, for which all members and services are queried. */
    public NodeSnapshot snapshot() {
        return query(NodeSnapshot.Source.class, NodeSnapshot.Source::take);
    }

    public NodeSnapshot snapshotWithoutServices() {
        return query(NodeSnapshot.Source.class, NodeSnapshot.Source::takeWithoutServices);
    }

    public ClusterConfiguration configuration() {
        return Blocking.result(node.configuration());
    }

    /** Reads the version of the distribution. In another framework, returns the version of this bundle. */
    public String readVersion() {
        String home = context.getProperty("carousel.home");
        String bundleVersion = context.getBundle().getVersion().toString();
        try {
            return home == null
                    ? bundleVersion
                    : Files.readString(Path.of(home, "lib", "VERSION")).strip();
        } catch (IOException e) {
            return bundleVersion;
        }
    }

    public Path stateDirectory() {
        return Path.of(context.getProperty("carousel.state"));
    }

    public boolean has(Class<?> type) {
        return context.getServiceReference(type) != null;
    }

    /** Calls a service. Throws {@link ConsoleException} if no such service is registered. */
    public <S, T> T use(Class<S> type, Function<S, T> use) {
        ServiceReference<S> reference = context.getServiceReference(type);
        S service = reference == null ? null : context.getService(reference);
        if (service == null) {
            throw new ConsoleException("The service " + type.getSimpleName() + " is not running on this node.");
        }
        try {
            return use.apply(service);
        } finally {
            context.ungetService(reference);
        }
    }

    /** Calls a service and blocks for its result. */
    public <S, T> T query(Class<S> type, Function<S, Future<T>> request) {
        return use(type, service -> Blocking.result(request.apply(service)));
    }
}
