/** The compression models lz4 and lz4hc, implemented with lz4-java (knet-wire 2.3). */
@NullMarked
package carousel.compression.lz4.internal;

import org.jspecify.annotations.NullMarked;
