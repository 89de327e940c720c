/** The connection between a satellite and its parent: mutual authentication and the frame protocol. */
@NullMarked
package carousel.satellite.link;

import org.jspecify.annotations.NullMarked;
