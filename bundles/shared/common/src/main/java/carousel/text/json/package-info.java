/** Writes records as JSON; this is the only shared package that needs Gson. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.text.json;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
