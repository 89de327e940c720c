/**
 * The parent side of satellites: connects to them and represents them in the ring. The rules are in
 * services/satellite/spec/satellites.md.
 */
@NullMarked
package carousel.service.satellite.internal;

import org.jspecify.annotations.NullMarked;
