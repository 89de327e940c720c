/** The settings, states and statistics of the links to the other nodes. */
@Export
@NullMarked
@Version("1.6.0")
package carousel.api.knet;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
