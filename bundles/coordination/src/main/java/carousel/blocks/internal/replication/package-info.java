/**
 * The contract of a replicated state machine: what a replica offers, and what it needs from its machine and its
 * environment. The package {@code raft} implements it, and defines the terms.
 */
@NullMarked
package carousel.blocks.internal.replication;

import org.jspecify.annotations.NullMarked;
