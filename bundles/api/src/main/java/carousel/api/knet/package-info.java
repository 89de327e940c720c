/**
 * The link manager, which sends datagrams to the other nodes over one or more redundant links.
 *
 * <p>This package serves the node's own bundles. Applications and providers need only the value types that their
 * packages return.
 */
@Export
@NullMarked
@Version("1.5.0")
package carousel.api.knet;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
