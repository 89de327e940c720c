/** Reads corosync.conf, for a node and for the command that validates a file. */
@NullMarked
package carousel.config.internal;

import org.jspecify.annotations.NullMarked;
