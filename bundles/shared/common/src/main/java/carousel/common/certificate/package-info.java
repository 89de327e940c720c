/** Keys and certificates for TLS. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.common.certificate;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
