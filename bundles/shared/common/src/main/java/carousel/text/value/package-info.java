/** Defines configuration keys, and parses the values of Carousel's own settings. */
@NullMarked
package carousel.text.value;

import org.jspecify.annotations.NullMarked;
