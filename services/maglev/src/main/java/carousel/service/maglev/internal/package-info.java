/**
 * The load balancer's components, shell command and statistics. The rules are in services/maglev/spec/load-balancer.md.
 */
@NullMarked
package carousel.service.maglev.internal;

import org.jspecify.annotations.NullMarked;
