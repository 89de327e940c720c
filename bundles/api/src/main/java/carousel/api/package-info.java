/** Corosync's status codes and the exception that carries them, shared by all packages of the API. */
@Export
@NullMarked
@Version("1.0.0")
package carousel.api;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
