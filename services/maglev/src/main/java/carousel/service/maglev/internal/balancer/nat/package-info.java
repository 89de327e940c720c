/** The data plane for pools with NAT. It programs nftables, and the kernel forwards the packets. */
@NullMarked
package carousel.service.maglev.internal.balancer.nat;

import org.jspecify.annotations.NullMarked;
