/**
 * Packet processing: classification, backend selection and encapsulation. The caller supplies the time and the output,
 * and reads the counters.
 */
@NullMarked
package carousel.service.maglev.internal.balancer.packet;

import org.jspecify.annotations.NullMarked;
