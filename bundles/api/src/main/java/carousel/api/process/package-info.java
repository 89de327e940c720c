/**
 * Threads and child processes that cope with a limit on tasks.
 *
 * <p>Applications and providers do not need this package. It keeps its name because the bundle {@code carousel.blocks}
 * of 0.8.0 imports it, and that bundle stays deployed while the nodes are upgraded.
 */
@Export
@NullMarked
@Version("1.1.0")
package carousel.api.process;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
