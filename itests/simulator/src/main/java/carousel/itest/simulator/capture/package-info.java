/** Reads packet captures of real Corosync daemons, and checks the wire format and the protocol against them. */
@NullMarked
package carousel.itest.simulator.capture;

import org.jspecify.annotations.NullMarked;
