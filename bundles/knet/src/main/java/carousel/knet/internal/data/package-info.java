/** The path of a message: sending, receiving, fragmentation and duplicate suppression. */
@NullMarked
package carousel.knet.internal.data;

import org.jspecify.annotations.NullMarked;
