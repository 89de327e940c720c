/** Reusable arrays, direct buffers and streams that adapt a message to the APIs of compression libraries. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.compression.message;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
