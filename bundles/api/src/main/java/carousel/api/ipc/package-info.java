/** The service provider interface for services that local libqb clients use, such as libcpg and libcmap. */
@Export
@NullMarked
@Version("1.2.0")
package carousel.api.ipc;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
