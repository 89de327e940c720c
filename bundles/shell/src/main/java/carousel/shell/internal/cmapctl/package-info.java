/** The equivalent of corosync-cmapctl(8). */
@NullMarked
package carousel.shell.internal.cmapctl;

import org.jspecify.annotations.NullMarked;
