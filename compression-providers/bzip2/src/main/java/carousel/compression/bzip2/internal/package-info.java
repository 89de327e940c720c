/** The compression model bzip2, implemented with Apache Commons Compress (knet-wire 2.3). */
@NullMarked
package carousel.compression.bzip2.internal;

import org.jspecify.annotations.NullMarked;
