/** Decides whether the results of the simulations allow a release. */
@NullMarked
package carousel.itest.simulator.release;

import org.jspecify.annotations.NullMarked;
