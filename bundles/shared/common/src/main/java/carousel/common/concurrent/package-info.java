/** Runs tasks in order on shared threads. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.common.concurrent;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
