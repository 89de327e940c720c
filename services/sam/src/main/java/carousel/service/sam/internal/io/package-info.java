/** The supervisor's event loop, and the sockets and files through which it reaches applications. */
@NullMarked
package carousel.service.sam.internal.io;

import org.jspecify.annotations.NullMarked;
