/** Reads and checks the certificates and private keys of parents and satellites. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.satellite.link.pem;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
