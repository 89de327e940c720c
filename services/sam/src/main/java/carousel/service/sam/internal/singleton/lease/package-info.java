/** Passes the end of the node's lease to each instance of a singleton, and to its guard. */
@NullMarked
package carousel.service.sam.internal.singleton.lease;

import org.jspecify.annotations.NullMarked;
