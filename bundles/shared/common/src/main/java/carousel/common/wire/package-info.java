/** Encodes the big-endian fields of messages and files. */
@NullMarked
package carousel.common.wire;

import org.jspecify.annotations.NullMarked;
