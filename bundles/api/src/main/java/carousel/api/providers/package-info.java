/**
 * Reports which transport, crypto and compression providers a node uses.
 *
 * <p>This package serves the node's own bundles. Applications and providers do not need it.
 */
@Export
@NullMarked
@Version("1.0.0")
package carousel.api.providers;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
