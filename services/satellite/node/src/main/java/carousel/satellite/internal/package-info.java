/** A satellite: a node outside the ring that takes part in the cluster through a parent. */
@NullMarked
package carousel.satellite.internal;

import org.jspecify.annotations.NullMarked;
