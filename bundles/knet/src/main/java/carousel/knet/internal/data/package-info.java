@NullMarked
package carousel.knet.internal.data;

import org.jspecify.annotations.NullMarked;
