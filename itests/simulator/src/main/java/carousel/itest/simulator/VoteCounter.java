package carousel.itest.simulator;

import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumListener;
import carousel.api.service.ClusterService;
import carousel.service.quorum.internal.QuorumComponent;
import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The quorum implementation of one node.
 *
 * @param quorum reports whether the node is quorate
 * @param services take part in the node's ring; the first one handles the messages
 */
public record VoteCounter(Quorum quorum, List<ClusterService> services) {
    /** Returns the product's own implementation. */
    public static VoteCounter real() {
        QuorumComponent component = new QuorumComponent();
        return new VoteCounter(component, component.services());
    }

    /**
     * Adds a listener that is called in the simulation's thread, during the change. The product calls its listeners on
     * a thread pool, whose timing no seed determines, so this method replaces that pool.
     */
    void trackInThisThread(QuorumListener listener) {
        Object service = services.get(services.size() - 1);
        try {
            Object listeners = field(service, "listeners").get(service);
            field(listeners, "threads").set(listeners, (Executor) Runnable::run);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The executor of the quorum service's listeners cannot be replaced", e);
        }
        quorum.track(listener);
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
