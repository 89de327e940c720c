/** Previews and performs the actions that operators request. */
@NullMarked
package carousel.console.internal.action;

import org.jspecify.annotations.NullMarked;
