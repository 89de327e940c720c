/** The threads and queues that keep application code away from the replication protocol. */
@NullMarked
package carousel.blocks.internal.callbacks;

import org.jspecify.annotations.NullMarked;
