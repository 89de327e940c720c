/**
 * The contract of a replicated state machine: what a replica offers, and what it needs from its machine and its
 * environment. The subpackages implement it; {@code raft} uses {@code message}, and both use {@code log}.
 */
@NullMarked
package carousel.blocks.internal.replication;

import org.jspecify.annotations.NullMarked;
