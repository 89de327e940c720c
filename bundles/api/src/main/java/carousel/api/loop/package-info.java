/**
 * The node's event loop, which provides the time, timers and a task queue for other threads. Protocol code uses no
 * other clock.
 */
@Export
@NullMarked
@Version("1.2.0")
package carousel.api.loop;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
