/**
 * Starts threads and programs for the node's bundles.
 *
 * <p>This package serves the node's own bundles. Applications and providers do not need it.
 */
@Export
@NullMarked
@Version("1.1.0")
package carousel.api.process;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
