/** The configuration map (cmap): a node's configuration, state and statistics as typed key-value pairs. */
@Export
@NullMarked
@Version("1.1.0")
package carousel.api.cmap;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
