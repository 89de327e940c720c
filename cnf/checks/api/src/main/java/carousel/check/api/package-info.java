/** Checks that bundles which were built for the released API still resolve and run. */
@NullMarked
package carousel.check.api;

import org.jspecify.annotations.NullMarked;
