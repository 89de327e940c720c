/** The client protocol of the cmap service (ipc-wire 7). */
@NullMarked
package carousel.ipc.internal.cmap;

import org.jspecify.annotations.NullMarked;
