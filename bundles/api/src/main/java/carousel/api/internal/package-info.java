/**
 * <b>Internal, and not API.</b> Only the node's own bundles of the same release may use this package and those below
 * it. Any release can change or remove their types.
 */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.api.internal;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
