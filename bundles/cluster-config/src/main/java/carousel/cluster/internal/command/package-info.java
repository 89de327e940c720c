/** The subcommands of {@code carousel cluster}, in the node's shell and in the program for new machines. */
@NullMarked
package carousel.cluster.internal.command;

import org.jspecify.annotations.NullMarked;
