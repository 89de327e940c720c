/** The format of encrypted and authenticated packets (knet-wire 2.6), independent of the crypto library. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.crypto.packet;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
