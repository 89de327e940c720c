/** The equivalent of corosync-cfgtool(8), and the commands that reload, kill and shut down nodes. */
@NullMarked
package carousel.shell.internal.cfgtool;

import org.jspecify.annotations.NullMarked;
