/** The message handling that all services share (ipc-wire 6). */
@NullMarked
package carousel.ipc.internal.message;

import org.jspecify.annotations.NullMarked;
