/** Sends frames to satellites, with a limited amount of work in each turn of the event loop and limited memory. */
@NullMarked
package carousel.service.satellite.internal.send;

import org.jspecify.annotations.NullMarked;
