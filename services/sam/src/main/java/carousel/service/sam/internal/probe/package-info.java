/** The health checks of supervised applications. */
@NullMarked
package carousel.service.sam.internal.probe;

import org.jspecify.annotations.NullMarked;
