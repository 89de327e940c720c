/** Finds out whether the host's firewall lets the balancer's packets pass the forward hook. */
@NullMarked
package carousel.service.maglev.internal.balancer.firewall;

import org.jspecify.annotations.NullMarked;
