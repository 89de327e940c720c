/** The client of a node's shell. It uses a Unix socket and runs interactively, from a pipe or for a single command. */
@NullMarked
package carousel.launcher.shell;

import org.jspecify.annotations.NullMarked;
