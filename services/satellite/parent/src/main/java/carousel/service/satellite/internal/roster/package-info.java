/** Lets the parents agree, through their process group, on which of them serves each satellite. */
@NullMarked
package carousel.service.satellite.internal.roster;

import org.jspecify.annotations.NullMarked;
