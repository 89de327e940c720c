/** Predicts what the stop of bundles breaks, for the shell, the console and {@code carousel undeploy}. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.replacement.prediction;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
