/**
 * Names the faulty nodes and links, and collects the problems of the whole cluster.
 */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.api.internal.diagnosis;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
