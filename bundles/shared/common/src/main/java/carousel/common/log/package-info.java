/** Helpers that limit the rate of log lines, and await or log futures. The build copies them into each bundle. */
@NullMarked
package carousel.common.log;

import org.jspecify.annotations.NullMarked;
