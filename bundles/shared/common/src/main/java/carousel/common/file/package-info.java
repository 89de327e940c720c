/** Replaces files atomically. */
@NullMarked
package carousel.common.file;

import org.jspecify.annotations.NullMarked;
