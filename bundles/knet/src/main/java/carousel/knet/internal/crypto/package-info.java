/** The crypto slots of a link manager, and the detection of peers with a different key. */
@NullMarked
package carousel.knet.internal.crypto;

import org.jspecify.annotations.NullMarked;
