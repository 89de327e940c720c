package carousel.api.config;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Validates a bundle's own sections of corosync.conf for {@code carousel check}, with the parser that the bundle uses
 * in a running node.
 *
 * <p>The check finds implementations in the distribution's bundles with {@link java.util.ServiceLoader}. No OSGi
 * framework is running, so an implementation needs a public constructor without parameters. It must not start or write
 * anything.
 */
@ConsumerType
public interface SectionValidator {
    /** Returns one message for each mistake that a node would log. A message never contains a secret. */
    List<String> validate(ClusterConfiguration configuration);
}
