/** The load balancer's components, shell command and statistics. */
@NullMarked
package carousel.service.maglev.internal;

import org.jspecify.annotations.NullMarked;
