/** Calls a service's listeners in order, on threads other than the event loop. */
@NullMarked
package carousel.common.listeners;

import org.jspecify.annotations.NullMarked;
