/**
 * Errors of files, and the clock that counts a suspend.
 *
 * <p>Applications and providers do not need this package. It keeps its name because the bundle {@code carousel.blocks}
 * of 0.8.0 imports it, and that bundle stays deployed while the nodes are upgraded.
 */
@Export
@NullMarked
@Version("1.4.0")
package carousel.api.os;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
