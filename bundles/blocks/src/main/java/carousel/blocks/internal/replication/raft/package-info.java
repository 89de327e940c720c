/** Replicates a state machine over a process group with Raft. docs/protocol/replication.md has the rules. */
@NullMarked
package carousel.blocks.internal.replication.raft;

import org.jspecify.annotations.NullMarked;
