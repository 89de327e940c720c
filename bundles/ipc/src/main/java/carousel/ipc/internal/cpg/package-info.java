/** The client protocol of the cpg service (ipc-wire 9). */
@NullMarked
package carousel.ipc.internal.cpg;

import org.jspecify.annotations.NullMarked;
