/** Access to the running node, for shells and tools. */
@Export
@NullMarked
@Version("1.5.0")
package carousel.api.node;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
