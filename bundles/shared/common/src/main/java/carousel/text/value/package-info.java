/** Defines configuration keys, and parses the values of Carousel's own settings. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.text.value;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
