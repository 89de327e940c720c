/**
 * Gives Netty-based transports access to the node's event loop, so that packets need no handoff between threads.
 *
 * <p>This package serves the node's own bundles. Applications and providers do not need it.
 */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.loop;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
