/** Keeps the node's code in memory, so that a disk that stops responding does not stop the event loop. */
@NullMarked
package carousel.launcher.resident;

import org.jspecify.annotations.NullMarked;
