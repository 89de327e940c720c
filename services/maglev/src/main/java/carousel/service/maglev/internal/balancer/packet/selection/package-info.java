/** Backend selection: the compiled forwarding state and the table of tracked flows. */
@NullMarked
package carousel.service.maglev.internal.balancer.packet.selection;

import org.jspecify.annotations.NullMarked;
