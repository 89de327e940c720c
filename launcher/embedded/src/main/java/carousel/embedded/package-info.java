/**
 * Runs a cluster node inside a Java application; no knowledge of OSGi is needed. {@link carousel.embedded.Carousel}
 * joins a cluster, and {@link carousel.embedded.ClusterNode} gives access to the node's services.
 */
@NullMarked
@Version("1.3.0")
package carousel.embedded;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
