/** The supervisor's event loop and its socket connections to applications. */
@NullMarked
package carousel.service.sam.internal.io;

import org.jspecify.annotations.NullMarked;
