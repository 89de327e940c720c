/** Integrates the node with its process: scheduling, systemd, the state directory and the exit status. */
@NullMarked
package carousel.engine.internal.process;

import org.jspecify.annotations.NullMarked;
