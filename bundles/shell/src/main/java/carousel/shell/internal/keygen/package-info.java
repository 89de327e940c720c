/** The equivalent of corosync-keygen(8). */
@NullMarked
package carousel.shell.internal.keygen;

import org.jspecify.annotations.NullMarked;
