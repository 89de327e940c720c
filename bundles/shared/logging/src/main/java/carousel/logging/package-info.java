/** The node's SLF4J provider, which writes lines in Corosync's format on a dedicated thread. */
@Export
@NullMarked
// Do not raise: users' copies of framework.properties export version 1.0.0, so a higher one would not resolve.
@Version("1.0.0")
package carousel.logging;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
