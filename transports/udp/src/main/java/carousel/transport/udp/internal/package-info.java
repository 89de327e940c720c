/** UDP links, implemented with Netty datagram channels on the node's event loop (knet-wire 6.1, 6.2). */
@NullMarked
package carousel.transport.udp.internal;

import org.jspecify.annotations.NullMarked;
