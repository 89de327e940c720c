/** Helpers that limit the rate of log lines, and await or log futures. The build copies them into each bundle. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.common.log;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
