/** Gives Netty-based transports access to the node's event loop, so that packets need no handoff between threads. */
@Export
@NullMarked
@Version("1.2.0")
package carousel.loop;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
