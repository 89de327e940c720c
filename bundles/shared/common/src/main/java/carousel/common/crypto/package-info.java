/** Encrypts and authenticates messages. */
@NullMarked
package carousel.common.crypto;

import org.jspecify.annotations.NullMarked;
