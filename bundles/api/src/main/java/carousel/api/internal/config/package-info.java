/** Reads and checks the configuration for the node's own bundles. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.api.internal.config;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
