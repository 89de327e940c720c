/** Runs tasks in order on shared threads. */
@NullMarked
package carousel.common.concurrent;

import org.jspecify.annotations.NullMarked;
