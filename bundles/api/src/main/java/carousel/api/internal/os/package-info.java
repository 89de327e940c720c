/**
 * Operating system features that Java lacks. A service is not registered if the system does not support it.
 */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.api.internal.os;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
