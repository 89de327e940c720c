/**
 * Maintenance modes: nodes in standby, and singletons that are moved, disabled or frozen.
 *
 * <p>This package serves the node's own bundles. Applications and providers do not need it.
 */
@Export
@NullMarked
@Version("1.1.0")
package carousel.api.maintenance;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
