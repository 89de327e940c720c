/**
 * The Totem ring protocol, which provides totally ordered messages and extended virtual synchrony over any datagram
 * network.
 *
 * <p>This package serves the node's own bundles. Applications and providers need only the value types that their
 * packages return.
 */
@Export
@NullMarked
@Version("1.5.0")
package carousel.api.totem;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
