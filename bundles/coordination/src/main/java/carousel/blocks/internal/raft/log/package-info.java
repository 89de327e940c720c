/**
 * The Raft log, its entries and the protocol's own state that they build up. The package {@code raft} defines the terms.
 */
@NullMarked
package carousel.blocks.internal.raft.log;

import org.jspecify.annotations.NullMarked;
