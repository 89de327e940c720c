/** Runs the balancer: connects the configuration, the group, the health checks and the reconcile loop. */
@NullMarked
package carousel.service.maglev.internal.common.control;

import org.jspecify.annotations.NullMarked;
