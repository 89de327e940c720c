/** The client protocol of the quorum service (ipc-wire 10). */
@NullMarked
package carousel.ipc.internal.quorum;

import org.jspecify.annotations.NullMarked;
