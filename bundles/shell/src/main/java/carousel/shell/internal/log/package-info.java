/** The commands that show the node's log and change its level. */
@NullMarked
package carousel.shell.internal.log;

import org.jspecify.annotations.NullMarked;
