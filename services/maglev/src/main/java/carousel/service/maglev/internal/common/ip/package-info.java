/** IP addresses, flows, protocol numbers, checksums and the flow hash. */
@NullMarked
package carousel.service.maglev.internal.common.ip;

import org.jspecify.annotations.NullMarked;
