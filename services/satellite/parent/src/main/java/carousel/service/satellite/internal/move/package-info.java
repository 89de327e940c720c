/** Plans and follows the moves of satellites between parents. */
@NullMarked
package carousel.service.satellite.internal.move;

import org.jspecify.annotations.NullMarked;
