/** The server that runs the commands of local shell clients. */
@NullMarked
package carousel.shell.internal.server;

import org.jspecify.annotations.NullMarked;
