/** The node's SLF4J provider, which writes lines in Corosync's format on a dedicated thread. */
@Export
@NullMarked
// framework.properties exports this version, and users may have copied that line. A higher one would not resolve there.
@Version("1.0.0")
package carousel.logging;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
