/** Reusable arrays, direct buffers and streams that adapt a message to the APIs of compression libraries. */
@NullMarked
package carousel.compression.message;

import org.jspecify.annotations.NullMarked;
