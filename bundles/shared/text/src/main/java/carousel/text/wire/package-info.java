/** Writes and reads the big-endian fields of messages and files. */
@NullMarked
package carousel.text.wire;

import org.jspecify.annotations.NullMarked;
