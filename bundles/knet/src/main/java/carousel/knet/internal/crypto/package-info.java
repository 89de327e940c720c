@NullMarked
package carousel.knet.internal.crypto;

import org.jspecify.annotations.NullMarked;
