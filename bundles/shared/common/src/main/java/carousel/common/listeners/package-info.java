/** Calls a service's listeners in order, on threads other than the event loop. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.common.listeners;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
