/** A view of a distributed lock as a {@link java.util.concurrent.locks.Lock}. */
@Export
@NullMarked
@Version("1.0.0")
package carousel.blocks.concurrent;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
