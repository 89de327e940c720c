/**
 * A cluster node in a Java program, without OSGi to know: {@link carousel.embedded.Carousel} joins a cluster, {@link
 * carousel.embedded.ClusterNode} has the node's services.
 */
@NullMarked
@Version("1.1.0")
package carousel.embedded;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
