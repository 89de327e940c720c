/** TLS between peers that authenticate each other with the cluster key. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.tls;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
