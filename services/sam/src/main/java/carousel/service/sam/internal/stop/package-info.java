/** Stops the applications before a node or the cluster stops, limits the time of a stop, and reports kills. */
@NullMarked
package carousel.service.sam.internal.stop;

import org.jspecify.annotations.NullMarked;
