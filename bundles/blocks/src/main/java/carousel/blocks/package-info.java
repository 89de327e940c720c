/**
 * Building blocks on top of process groups: a replicated state machine ({@link carousel.blocks.ReplicatedState}), a
 * map, a lock and a counter based on it, and requests to all members ({@link carousel.blocks.GroupRequests}).
 */
@Export
@NullMarked
@Version("1.1.0")
package carousel.blocks;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
