/** The health checks of supervised applications. */
@NullMarked
package carousel.service.sam.internal.application.probe;

import org.jspecify.annotations.NullMarked;
