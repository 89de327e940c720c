/** The API of the sample service: a small map that is replicated to all nodes of a ring. */
@Export
@Version("1.0.0")
package carousel.sample.map;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
