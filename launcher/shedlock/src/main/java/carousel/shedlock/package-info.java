/** Lets ShedLock run each scheduled task on one member of a Carousel cluster. */
@NullMarked
package carousel.shedlock;

import org.jspecify.annotations.NullMarked;
