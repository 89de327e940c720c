/** Encodes the big-endian fields of messages and files, and encrypts messages. */
@NullMarked
package carousel.text.wire;

import org.jspecify.annotations.NullMarked;
