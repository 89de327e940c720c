/** The provider interface for transports, which carry knet packets between two addresses. */
@Export
@NullMarked
@Version("1.2.0")
package carousel.api.transport;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
