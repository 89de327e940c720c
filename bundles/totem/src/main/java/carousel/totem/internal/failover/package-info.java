/**
 * Evicts failed members without waiting for the token and consensus timeouts, and keeps unstable nodes out of the ring
 * (totem-protocol 22). The measurements come from the link layer's {@link carousel.api.internal.knet.Connectivity}.
 */
@NullMarked
package carousel.totem.internal.failover;

import org.jspecify.annotations.NullMarked;
