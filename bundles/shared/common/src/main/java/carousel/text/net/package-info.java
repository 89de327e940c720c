/** Parses network addresses. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.text.net;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
