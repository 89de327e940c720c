/** Replaces files atomically. */
@NullMarked
package carousel.text.file;

import org.jspecify.annotations.NullMarked;
