/** The load balancer's components, shell command and statistics. The rules are in docs/protocol/load-balancer.md. */
@NullMarked
package carousel.service.maglev.internal;

import org.jspecify.annotations.NullMarked;
