/** Keeps a member's log and snapshot on disk. */
@NullMarked
package carousel.blocks.internal.storage;

import org.jspecify.annotations.NullMarked;
