/** Checks that bundles which were built for earlier releases still resolve. */
@NullMarked
package carousel.check.resolution;

import org.jspecify.annotations.NullMarked;
