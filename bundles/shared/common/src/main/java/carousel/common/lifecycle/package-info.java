/** Timeouts for the starts and stops of deployed bundles and their components. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.common.lifecycle;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
