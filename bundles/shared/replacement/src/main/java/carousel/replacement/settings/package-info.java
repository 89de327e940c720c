/** Changes the settings of components. It is a package of its own, because only its users import Config Admin. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.replacement.settings;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
