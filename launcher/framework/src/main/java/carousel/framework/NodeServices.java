package carousel.framework;

import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumState;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Queries the services of a node through a bundle context, regardless of which code started its framework. */
public final class NodeServices {
    private static final long STATUS_TIMEOUT_MILLIS = 2_000;

    private final Supplier<@Nullable BundleContext> context;

    /** Creates an instance. The supplier returns the framework's context, or null while no framework is running. */
    public NodeServices(Supplier<@Nullable BundleContext> context) {
        this.context = context;
    }

    /** Returns the highest-ranked service of a type, or null if there is none. */
    public <T> @Nullable T find(Class<T> type) {
        BundleContext bundles = context.get();
        if (bundles == null) {
            return null;
        }
        try {
            ServiceReference<T> reference = bundles.getServiceReference(type);
            return reference == null ? null : bundles.getService(reference);
        } catch (IllegalStateException e) {
            return null; // The framework has just stopped.
        }
    }

    /** Returns the node's state, or null if the node is not running or does not respond within 2 seconds. */
    public @Nullable NodeStatus status() throws InterruptedException {
        Node node = find(Node.class);
        if (node == null) {
            return null;
        }
        try {
            return node.status().get(STATUS_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null; // The node has just stopped, or its event loop is stuck.
        }
    }

    /** Returns the quorum state, which is undecided while the node is not running. */
    public QuorumState quorum() {
        Quorum quorum = find(Quorum.class);
        return quorum == null ? QuorumState.UNDECIDED : quorum.state();
    }

    /** Describes the ring and quorum state for a timeout message. */
    public String describe() throws InterruptedException {
        NodeStatus status = status();
        if (status == null) {
            return context.get() == null ? "not running" : "not in a ring";
        }
        QuorumState quorum = quorum();
        return status.ring().state() + " in ring " + status.ring().ring() + " with members "
                + status.ring().members() + (status.synchronised() ? "" : ", not synchronised")
                + (!quorum.provided() ? ", no quorum provider" : quorum.quorate() ? ", quorate" : ", not quorate")
                + " with members " + quorum.members();
    }
}
