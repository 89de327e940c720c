/**
 * The interface between the load balancer's control plane and its data planes, which forward packets for virtual
 * addresses to backends.
 */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.api.internal.maglev;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
