/**
 * Building blocks on top of process groups: locks, leader elections, maps and counters ({@link
 * carousel.blocks.Coordinator}), a replicated state machine of your own ({@link carousel.blocks.ReplicatedState}), and
 * requests to all members ({@link carousel.blocks.GroupRequests}).
 */
@Export
@NullMarked
@Version("1.4.0")
package carousel.blocks;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
