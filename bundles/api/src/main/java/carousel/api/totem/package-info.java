/** The ids, settings and states of the ring, and its lease. */
@Export
@NullMarked
@Version("1.5.0")
package carousel.api.totem;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
