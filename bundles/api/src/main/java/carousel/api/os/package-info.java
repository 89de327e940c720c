/**
 * Operating system features that Java lacks. A service is not registered if the system does not support it.
 *
 * <p>This package serves the node's own bundles. Applications and providers do not need it.
 */
@Export
@NullMarked
@Version("1.4.0")
package carousel.api.os;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
