/** The parts of the process groups that only the node's own bundles use. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.api.internal.cpg;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
