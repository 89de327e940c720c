package carousel.console.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.cpg.Cpg;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import java.nio.file.Path;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * The console's access to the node's services. Most can start and stop while a page is open, so they are looked up for
 * each use.
 */
record NodeServices(BundleContext context, Node node, Cpg cpg) {
    NodeStatus status() {
        return Waiting.result(node.status());
    }

    ClusterConfiguration configuration() {
        return Waiting.result(node.configuration());
    }

    Path stateFolder() {
        return Path.of(context.getProperty("carousel.state"));
    }

    /** Calls a service. Throws {@link Refusal} if no such service is registered. */
    <S, T> T use(Class<S> type, Function<S, T> use) {
        ServiceReference<S> reference = context.getServiceReference(type);
        S service = reference == null ? null : context.getService(reference);
        if (service == null) {
            throw new Refusal("No bundle with the service " + type.getSimpleName() + " runs on this node.");
        }
        try {
            return use.apply(service);
        } finally {
            context.ungetService(reference);
        }
    }

    /** Calls a service and blocks for its result. */
    <S, T> T ask(Class<S> type, Function<S, Future<T>> question) {
        return use(type, service -> Waiting.result(question.apply(service)));
    }
}
