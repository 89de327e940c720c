/** The connection between a satellite and its parent: mutual authentication and the frame protocol. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.satellite.link;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
