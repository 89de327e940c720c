package carousel.api.config;

import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Validates a bundle's own sections of corosync.conf for {@code carousel check} and {@code carousel cluster}, with the
 * parser that the bundle uses in a running node.
 *
 * <p>The check finds implementations in the distribution's bundles with {@link java.util.ServiceLoader}. No OSGi
 * framework is running, so an implementation needs a public constructor without parameters. It must not change
 * anything. Its methods may block, and are never called on the event loop.
 */
@ConsumerType
public interface SectionValidator {
    /**
     * Returns one message for each mistake that a node would log. A mistake fails {@code carousel check} and {@code
     * carousel reload}. A message never contains a secret.
     */
    List<String> validate(ClusterConfiguration configuration);

    /** Returns the mistakes that fail even {@code carousel-node -t}, which tolerates those of {@link #validate}. */
    default List<String> errors(ClusterConfiguration configuration) {
        return List.of();
    }

    /**
     * Returns the valid settings that this host cannot use, for example because it lacks a program or a user.
     *
     * @return the reason by subject. A subject, such as "application web", is the same on all nodes
     */
    default Map<String, String> rejectedByHost(ClusterConfiguration configuration) {
        return Map.of();
    }

    /** Returns a message for each valid setting that is dangerous on this host. These prevent no change. */
    default List<String> warningsOfHost(ClusterConfiguration configuration) {
        return List.of();
    }

    /** Returns what starts, stops, restarts or moves in the cluster when all nodes reload the next configuration. */
    default List<ChangeEffect> effects(ClusterConfiguration running, ClusterConfiguration next) {
        return List.of();
    }
}
