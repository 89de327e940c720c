/**
 * Reads, writes, validates and describes knet packets directly in a big-endian buffer, without allocating objects for
 * them (knet-wire 1).
 */
@NullMarked
package carousel.knet.internal.wire;

import org.jspecify.annotations.NullMarked;
