package carousel.engine.internal;

import carousel.api.node.Node;
import carousel.common.lifecycle.TimedCall;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/**
 * Keeps the {@link Node} service registered from the node's start until it stops or fails. The node may stop before the
 * registration is complete. Thread-safe.
 */
final class NodeRegistration {
    private final BundleContext bundle;
    private final Node node;
    private @Nullable ServiceRegistration<Node> registration;

    NodeRegistration(BundleContext bundle, Node node) {
        this.bundle = bundle;
        this.node = node;
    }

    /**
     * Registers the node as a service, unless it stops in the meantime.
     *
     * @param running whether the node still runs; it must turn false before {@link #unregister} is called
     */
    void register(BooleanSupplier running) {
        ServiceRegistration<Node> made;
        TimedCall call = timed(TimedCall::start);
        try (call) {
            made = bundle.registerService(Node.class, node, null);
        }
        synchronized (this) {
            if (running.getAsBoolean()) {
                registration = made;
                return;
            }
        }
        made.unregister();
    }

    /** Publishes the service property that marks startup as complete. Service listeners run within this call. */
    void publishReady() {
        ServiceRegistration<Node> registered;
        synchronized (this) {
            registered = registration;
        }
        if (registered != null) {
            TimedCall call = timed(TimedCall::start);
            try (call) {
                registered.setProperties(FrameworkUtil.asDictionary(Map.of(Node.READY, true)));
            } catch (IllegalStateException e) {
                // the node has just stopped and unregistered the service
            }
        }
    }

    void unregister() {
        ServiceRegistration<Node> registered;
        synchronized (this) {
            registered = registration;
            registration = null;
        }
        if (registered != null) {
            TimedCall call = timed(TimedCall::stop);
            try (call) {
                registered.unregister();
            }
        }
    }

    /** Each change of the service starts or stops the deployed components that need it, on the calling thread. */
    private @Nullable TimedCall timed(BiFunction<BundleContext, @Nullable Bundle, TimedCall> timer) {
        try {
            return DeployedBundles.exist(bundle) ? timer.apply(bundle, null) : null;
        } catch (IllegalStateException e) {
            return null; // The engine's bundle has stopped.
        }
    }
}
