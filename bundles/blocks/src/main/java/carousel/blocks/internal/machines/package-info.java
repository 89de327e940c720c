/** The state machines behind ReplicatedState, ReplicatedMap and ClusterLock. */
@NullMarked
package carousel.blocks.internal.machines;

import org.jspecify.annotations.NullMarked;
