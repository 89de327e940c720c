/** Applies the agreed state to the data planes and the routes, and reports what this node can serve. */
@NullMarked
package carousel.service.maglev.internal.common.reconcile;

import org.jspecify.annotations.NullMarked;
