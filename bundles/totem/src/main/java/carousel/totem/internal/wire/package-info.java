/**
 * Reads, writes, validates and describes Totem datagrams directly in a buffer, without allocating objects for them
 * (totem-wire).
 */
@NullMarked
package carousel.totem.internal.wire;

import org.jspecify.annotations.NullMarked;
