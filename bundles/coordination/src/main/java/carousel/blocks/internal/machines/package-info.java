/** Connects the application's state machine of a ReplicatedState to the replication. */
@NullMarked
package carousel.blocks.internal.machines;

import org.jspecify.annotations.NullMarked;
