/** The compression model zlib, implemented with the JDK's deflater and inflater (knet-wire 2.3). */
@NullMarked
package carousel.compression.zlib.internal;

import org.jspecify.annotations.NullMarked;
