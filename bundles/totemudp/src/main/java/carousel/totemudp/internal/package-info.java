/**
 * Implements {@code totem.transport: udp} and {@code udpu} (totem-protocol 17). {@link
 * carousel.totemudp.internal.UdpLinks} tracks the peers, and {@link carousel.totemudp.internal.UdpSockets} manages the
 * sockets.
 */
@NullMarked
package carousel.totemudp.internal;

import org.jspecify.annotations.NullMarked;
