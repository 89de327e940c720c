/** The wire protocol between a supervised application and its supervisor. */
@NullMarked
package carousel.sam.protocol;

import org.jspecify.annotations.NullMarked;
