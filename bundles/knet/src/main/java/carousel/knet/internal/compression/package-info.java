/** Compresses and decompresses messages with the available providers. */
@NullMarked
package carousel.knet.internal.compression;

import org.jspecify.annotations.NullMarked;
