@NullMarked
package carousel.knet.internal.link;

import org.jspecify.annotations.NullMarked;
