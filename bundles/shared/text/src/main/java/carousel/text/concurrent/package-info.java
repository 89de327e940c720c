/** Runs tasks in order on shared threads. */
@NullMarked
package carousel.text.concurrent;

import org.jspecify.annotations.NullMarked;
