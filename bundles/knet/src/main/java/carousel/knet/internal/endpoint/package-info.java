@NullMarked
package carousel.knet.internal.endpoint;

import org.jspecify.annotations.NullMarked;
