/** The messages between replicas and their released encodings. */
@NullMarked
package carousel.blocks.internal.raft.message;

import org.jspecify.annotations.NullMarked;
