/** The compression model zstd, implemented with zstd-jni (knet-wire 2.3). */
@NullMarked
package carousel.compression.zstd.internal;

import org.jspecify.annotations.NullMarked;
