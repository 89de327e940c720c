/** The packet, byte, event and drop counters of the user-space data planes. */
@NullMarked
package carousel.service.maglev.internal.balancer.packet.counter;

import org.jspecify.annotations.NullMarked;
