/**
 * The compression model lzo2: a pure Java encoder and decoder for raw LZO1X streams (knet-wire Appendix A). Existing
 * libraries either have an incompatible licence or parse network input with unchecked memory access.
 */
@NullMarked
package carousel.compression.lzo2.internal;

import org.jspecify.annotations.NullMarked;
