/** The client protocol of the votequorum service (ipc-wire 11). */
@NullMarked
package carousel.ipc.internal.votequorum;

import org.jspecify.annotations.NullMarked;
