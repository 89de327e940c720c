/**
 * Reads, writes, validates and describes knet packets directly in a big-endian buffer (knet-wire 1). Only connectivity
 * reports are parsed into objects.
 */
@NullMarked
package carousel.knet.internal.wire;

import org.jspecify.annotations.NullMarked;
