/** Interprets a node's view of the network, and names the faulty nodes and links. */
@Export
@NullMarked
@Version("1.0.0")
package carousel.api.diagnosis;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
