/** Makes threads the owners of lock handles, which gives the reentrant view of a lock. */
@NullMarked
package carousel.blocks.internal.locks;

import org.jspecify.annotations.NullMarked;
