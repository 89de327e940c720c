/** Satellites: nodes outside the ring that use the cluster through a parent, which is a ring member. */
@Export
@NullMarked
@Version("1.2.0")
package carousel.api.satellite;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
