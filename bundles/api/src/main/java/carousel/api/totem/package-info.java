/**
 * The Totem ring protocol, which provides totally ordered messages and extended virtual synchrony over any datagram
 * network.
 */
@Export
@NullMarked
@Version("1.4.0")
package carousel.api.totem;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
