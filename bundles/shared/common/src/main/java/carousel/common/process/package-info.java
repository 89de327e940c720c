/** Runs programs with a timeout. */
@NullMarked
package carousel.common.process;

import org.jspecify.annotations.NullMarked;
