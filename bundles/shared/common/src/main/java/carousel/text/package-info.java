/** Text helpers that several bundles share: JSON, tables, colours, shell frames and the settings file reader. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.text;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
