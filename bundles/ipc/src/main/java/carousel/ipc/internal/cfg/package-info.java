/** The client protocol of the cfg service (ipc-wire 8). */
@NullMarked
package carousel.ipc.internal.cfg;

import org.jspecify.annotations.NullMarked;
