/** Replaces bundles for the directory deploy, the shell and the cluster-wide deployment. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.replacement;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
