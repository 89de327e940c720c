/** Tracks which parents can connect to which satellites, and derives the successors and the node's offer from that. */
@NullMarked
package carousel.service.satellite.internal.reach;

import org.jspecify.annotations.NullMarked;
