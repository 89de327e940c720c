/** Runs programs with a timeout. */
@NullMarked
package carousel.text.process;

import org.jspecify.annotations.NullMarked;
