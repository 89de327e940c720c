/** The equivalent of corosync-quorumtool(8). */
@NullMarked
package carousel.shell.internal.quorumtool;

import org.jspecify.annotations.NullMarked;
