/** IP addresses, flows, protocol numbers, checksums and the flow hash. */
@NullMarked
package carousel.service.maglev.internal.packet.ip;

import org.jspecify.annotations.NullMarked;
