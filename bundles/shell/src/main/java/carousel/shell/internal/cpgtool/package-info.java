/** The equivalent of corosync-cpgtool(8), and a command for trying out groups as a member. */
@NullMarked
package carousel.shell.internal.cpgtool;

import org.jspecify.annotations.NullMarked;
