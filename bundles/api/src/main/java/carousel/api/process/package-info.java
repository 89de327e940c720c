/** Starts programs for the node's bundles without passing on the state of the node's own process. */
@Export
@NullMarked
@Version("1.0.0")
package carousel.api.process;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
