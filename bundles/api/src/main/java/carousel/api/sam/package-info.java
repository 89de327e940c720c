/** Process supervision: the node starts, monitors and restarts applications (sam_overview(3)). */
@Export
@NullMarked
@Version("1.6.0")
package carousel.api.sam;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
