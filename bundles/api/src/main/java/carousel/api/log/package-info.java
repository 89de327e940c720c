/**
 * The node's log: additional priorities for SLF4J, the log destinations and the flight recorder.
 *
 * <p>This package serves the node's own bundles. Applications and providers do not need it.
 */
@Export
@NullMarked
@Version("1.2.0")
package carousel.api.log;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
