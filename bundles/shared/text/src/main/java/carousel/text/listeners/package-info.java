/** Calls a service's listeners in order, on threads other than the event loop. */
@NullMarked
package carousel.text.listeners;

import org.jspecify.annotations.NullMarked;
