/** The parent side of satellites: connects to them and represents them in the ring. */
@NullMarked
package carousel.service.satellite.internal;

import org.jspecify.annotations.NullMarked;
