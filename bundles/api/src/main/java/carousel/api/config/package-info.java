/** The parsed and validated contents of corosync.conf, and the interfaces that read and validate it. */
@Export
@NullMarked
@Version("1.6.0")
package carousel.api.config;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
