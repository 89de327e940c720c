/**
 * The interface between the load balancer's control plane and its data planes, which forward packets for virtual
 * addresses to backends.
 *
 * <p>This package serves the node's own bundles. Applications and providers do not need it.
 */
@Export
@NullMarked
@Version("1.3.0")
package carousel.api.maglev;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
